package io.raftkv.system.kvcli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.raftkv.system.backup.LocalCluster;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.KvCliProcess;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.testkit.Seeds;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Several authors run commands of kvcli at once, in a store with shards. Some commands are killed
 * halfway, or lose a response. The folders have locks, leases and times to live, and one has little
 * room. Each command must be one row of the list and do what its preview has shown. Each undo must
 * be exact, or name what it has left. No lock may have two holders.
 */
final class WholeCommandsIT {
  private static final int AUTHORS = 3;
  private static final int ROUNDS = 24;

  /** The room of the last folder, which holds only some of the large imports. */
  private static final String QUOTA = "160KiB";

  private static final String PASSWORD = "harbour-lantern";
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path directory;
  private final Map<String, LongAdder> reached = new ConcurrentSkipListMap<>();

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS) // for -Draftkv.seconds; kvcli has its own timeout
  void eachCommandIsOneChangeThatAnUndoTakesBack() {
    Seeds.forEach(LongStream.of(1, 2, 3), this::run);
    System.out.println(reached);
    assertTrue(
        !Seeds.areFixed()
            || reached
                .keySet()
                .containsAll(
                    List.of(
                        "exact undo",
                        "undo that names conflicts",
                        "undo of several",
                        "undo of an undo",
                        "killed import",
                        "killed undo",
                        "lost response",
                        "plan without room",
                        "revert past a lock",
                        "revert past a lease")),
        reached::toString);
  }

  private void run(long seed) throws Exception {
    Path folder = directory.resolve("seed-" + seed);
    try (LocalCluster cluster = LocalCluster.inProcess(folder);
        ExecutorService threads = Executors.newFixedThreadPool(AUTHORS)) {
      LocalCluster.Node node =
          cluster
              .startTogether(
                  List.of("n1"),
                  "--auth",
                  "--auth-jwt-secret=0123456789abcdef0123456789abcdef",
                  "--auth.admin-password=" + PASSWORD)[0];
      ServerClient server = node.client();
      String admin = login(server, "admin");
      List<ModelledFolder.Author> authors = new ArrayList<>();
      List<ModelledFolder> folders = new ArrayList<>();
      for (int i = 0; i < AUTHORS; i++) {
        String user =
            "{\"username\":\"user%s\",\"password\":\"%s\",\"role\":\"write\"}"
                .formatted(i, PASSWORD);
        assertEquals(
            201,
            server.call("POST", "/auth/users", user, "Authorization", "Bearer " + admin).status());
        authors.add(new ModelledFolder.Author("user" + i, login(server, "user" + i)));
        folders.add(
            new ModelledFolder(
                "f" + i + "/", folder.resolve("f" + i), server, seed * AUTHORS + i, reached));
        if (i < AUTHORS - 1) {
          shard(node.uri(), admin, "split", "f" + i + "/x/z");
        } else {
          shard(node.uri(), admin, "keep-together", "f" + i + "/", "--quota", QUOTA);
        }
        awaitShards(server, admin, i + 2);
      }
      for (int round = 0; round < ROUNDS; round++) {
        List<Future<?>> steps = new ArrayList<>();
        for (int i = 0; i < AUTHORS; i++) {
          ModelledFolder next = folders.get(i);
          ModelledFolder.Author author = authors.get((i + round / 2) % AUTHORS);
          steps.add(
              threads.submit(
                  () -> {
                    next.step(author);
                    return null;
                  }));
        }
        for (Future<?> step : steps) {
          step.get();
        }
      }
    }
  }

  private static void awaitShards(ServerClient server, String admin, int shards) {
    Await.until(
        Duration.ofSeconds(60),
        "the new shard serves",
        () -> {
          JsonNode table =
              JSON.readTree(
                  server
                      .call("GET", "/cluster/shards", "", "Authorization", "Bearer " + admin)
                      .text());
          return table.path("count").asInt() == shards
              && table.findValuesAsText("stage").stream().allMatch("serving"::equals);
        });
  }

  private static String login(ServerClient server, String user) throws IOException {
    String body = "{\"username\":\"%s\",\"password\":\"%s\"}".formatted(user, PASSWORD);
    return JSON.readTree(server.call("POST", "/auth/login", body).text()).path("token").asText();
  }

  private void shard(URI server, String admin, String... arguments) throws Exception {
    KvCliProcess.Ended ended =
        KvCliProcess.run(
            directory,
            Map.of("RAFTKV_SERVER", server.getAuthority(), "RAFTKV_TOKEN", admin),
            "",
            Stream.concat(Stream.of("shard"), Stream.of(arguments)).toArray(String[]::new));
    assertEquals(0, ended.code(), ended::toString);
  }
}
