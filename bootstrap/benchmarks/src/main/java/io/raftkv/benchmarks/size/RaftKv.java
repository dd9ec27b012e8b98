package io.raftkv.benchmarks.size;

import io.raftkv.benchmarks.store.Dataset;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * A RaftKV server, started from the distribution.
 *
 * @param distribution the folder of the distribution
 * @param snapshotEvery the number of writes between two snapshots; {@link Long#MAX_VALUE} for no
 *     snapshots
 */
record RaftKv(Path distribution, long snapshotEvery) implements Contender {
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;

  /** Creates a server that takes no snapshots. */
  static RaftKv withoutSnapshots(Path distribution) {
    return new RaftKv(distribution, Long.MAX_VALUE);
  }

  @Override
  public String name() {
    return "RaftKV";
  }

  @Override
  public List<String> command(Path data, int port) {
    return List.of(
        distribution.resolve("bin/kvstore").toString(),
        "--server.http-addr=127.0.0.1:" + port,
        "--server.enable-grpc=false",
        "--storage.data-dir=" + data,
        "--storage.snapshot-every=" + snapshotEvery);
  }

  @Override
  public HttpRequest write(URI server, long from, long to) {
    StringBuilder body = new StringBuilder("{\"operations\":[");
    for (long n = from; n < to; n++) {
      body.append(n == from ? "" : ",")
          .append("{\"op\":\"put\",\"key\":\"")
          .append(Dataset.keyText(n))
          .append("\",\"value\":\"")
          .append(Dataset.valueText(n))
          .append("\"}");
    }
    return HttpRequest.newBuilder(server.resolve("/batch"))
        .POST(HttpRequest.BodyPublishers.ofString(body.append("]}").toString()))
        .build();
  }

  @Override
  public HttpRequest read(URI server, long key) {
    String segment = URLEncoder.encode(Dataset.keyText(key), StandardCharsets.UTF_8);
    return HttpRequest.newBuilder(server.resolve("/keys/" + segment)).build();
  }

  @Override
  public boolean serves(HttpResponse<String> response) {
    return response.statusCode() == OK || response.statusCode() == NOT_FOUND;
  }

  @Override
  public boolean holds(HttpResponse<String> response, long key) {
    return response.statusCode() == OK && response.body().equals(Dataset.valueText(key));
  }
}
