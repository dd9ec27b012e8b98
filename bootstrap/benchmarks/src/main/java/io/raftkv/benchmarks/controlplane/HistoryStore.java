package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.cluster.RaftServers;
import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Servers with JSON documents, for {@link LongHistory}. For use by one thread. */
final class HistoryStore implements AutoCloseable {
  /** The revision of the first write, as etcd's API counts. */
  static final long FIRST_REVISION = 2;

  private final String name;
  private final WorkFolder work;
  private final Servers servers;
  private final Content content;
  private double writtenBytes;

  /**
   * The keys and values of a store.
   *
   * @param change what an update changes: {@code fields} or {@code documents}
   */
  record Content(int keys, int valueBytes, String change) {}

  /** Starts nothing. The logs are kept under the name. */
  HistoryStore(String name, Content content) throws IOException {
    this.name = "history-" + name;
    this.content = content;
    work = WorkFolder.create(this.name);
    servers = RaftServers.withEtcdApi(work.path(), 1);
  }

  Servers servers() {
    return servers;
  }

  void startAndFill() throws IOException, InterruptedException {
    String flags = "-Xmx512m " + System.getenv().getOrDefault("KVSTORE_OPTS", "");
    servers.startCold(Map.of("KVSTORE_OPTS", flags));
    var _ = write("fill", 0, 0);
  }

  /** Runs a load for a time, or for a number of updates. Fails if a request fails. */
  LoadResult write(String load, int seconds, long updates)
      throws IOException, InterruptedException {
    String[] flags = {
      "-size=" + content.valueBytes(), "-json=" + content.change(), "-updates=" + updates
    };
    LoadResult result = LoadResult.measure(servers, load, content.keys(), seconds, flags);
    if (result.failed() > 0) {
      throw new IllegalStateException("the load " + load + " has failed: " + result.json());
    }
    writtenBytes += result.field("bytes");
    return result;
  }

  /** Returns the events a second of a watch from a past revision, or NaN if the watch fails. */
  double replay(long revision, long events) throws IOException, InterruptedException {
    LoadResult result =
        LoadResult.measure(servers, "replay", 0, 0, "-since=" + revision, "-updates=" + events);
    if (result.failed() > 0) {
      Files.writeString(work.path().resolve("failed-watch.log"), result.json());
      return Double.NaN;
    }
    return result.field("events") / result.field("seconds");
  }

  /** Returns the size of the value files, divided by the bytes of all keys and values written. */
  double diskShare() throws IOException, InterruptedException {
    snapshot();
    return servers.metrics(0).sum("raftkv_value_files_bytes") / writtenBytes;
  }

  void snapshot() throws IOException, InterruptedException {
    var _ = post(servers.clientUri(0).resolve("/admin/snapshot"), "");
  }

  /** Returns the newest revision, as etcd's API counts. */
  long revision() throws IOException, InterruptedException {
    return Long.parseLong(fields("revision", range("{\"key\":\"AA==\"}")).getFirst());
  }

  /** Returns all values at the first revision. */
  List<String> firstValues() throws IOException, InterruptedException {
    String all = "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"revision\":" + FIRST_REVISION + "}";
    return fields("value", range(all));
  }

  String get(String path) throws IOException, InterruptedException {
    return servers.send(HttpRequest.newBuilder(servers.clientUri(0).resolve(path)).build());
  }

  private String range(String json) throws IOException, InterruptedException {
    return post(servers.etcdUris().getFirst().resolve("/v3/kv/range"), json);
  }

  private String post(URI uri, String json) throws IOException, InterruptedException {
    return servers.send(
        HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(json)).build());
  }

  /** Returns the texts of all fields with this name. They must have no escapes. */
  static List<String> fields(String name, String json) {
    Pattern field = Pattern.compile("\"" + name + "\":\"([^\"]+)\"");
    return field.matcher(json).results().map(found -> found.group(1)).toList();
  }

  @Override
  public void close() throws IOException {
    try (work) {
      servers.kill();
      servers.close();
      WorkFolder.keepLogs(work.path(), name);
    }
  }
}
