package inside;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.client.RaftKvClient;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.embedded.EmbeddedRaftKv;
import io.raftkv.embedded.ForwardingLog;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** A program that uses most libraries of an embedded cluster, and wraps its log. */
public final class Embedding extends ForwardingLog {
  private static final String KEY = "the-admin-key-of-this-test-and-no-other";
  private static volatile boolean appended;

  private Embedding(ReplicatedLog real) {
    super(real);
  }

  @Override
  public CompletableFuture<AppendReply> append(CommandBatch batch) {
    appended = true;
    return super.append(batch);
  }

  public static void main(String[] arguments) throws Exception {
    Path audit = Files.createTempFile(Path.of("."), "audit", ".log");
    try (EmbeddedRaftKv store =
            EmbeddedRaftKv.builder()
                .nodes(3)
                .log(Embedding::new)
                .setting("auth.enabled", "true")
                .setting("auth.admin_key", KEY)
                .setting("auth.jwt_secret", "0123456789abcdef".repeat(2))
                .setting("n1", "observability.audit_file", audit.toString())
                .start();
        RaftKvClient client = store.clientBuilder().apiKey(KEY).build();
        RaftKvClient stranger =
            RaftKvClient.builder()
                .endpoints(store.grpcAddresses().getFirst())
                .apiKey("wrong")
                .build();
        InputStream metrics = store.httpUri().resolve("/metrics").toURL().openStream()) {
      client.put("greeting", "hello");
      stranger.async().get("greeting").handle((_, _) -> true).join();
      System.out.println(
          "value %s, metrics %s, audit %s, log %s"
              .formatted(
                  client.get("greeting").orElseThrow().utf8(),
                  new String(metrics.readAllBytes(), UTF_8).contains("raftkv_ready 1"),
                  Files.size(audit) > 0,
                  appended));
    }
  }
}
