package io.raftkv.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A test's admin client that changes the shards through one node, and waits for each change. */
public record ShardAdmin(ClusterNode node) {
  /** The longest time of a change on a busy machine. */
  public static final Duration CHANGE = Duration.ofSeconds(90);

  public static final String SHARDS = "/cluster/shards";

  public List<Fields> all() throws IOException {
    return node.client().get(SHARDS).json().objects("shards");
  }

  Fields shard(long id) throws IOException {
    for (Fields shard : all()) {
      if (shard.number("id") == id) {
        return shard;
      }
    }
    throw new IOException("no shard " + id + " at " + node);
  }

  /** Returns the nodes that are to have the shard. */
  public List<String> nodes(long id) {
    return Await.value(CHANGE, "the nodes of shard " + id, () -> shard(id).texts("nodes"));
  }

  public String leader(long id) {
    return Await.value(
        CHANGE,
        "a leader of shard " + id,
        () -> {
          String leader = shard(id).text("leader_id");
          return leader.isEmpty() ? null : leader;
        });
  }

  /** Gives the prefix a shard, and returns its id once it serves. */
  public long split(String prefix) throws IOException {
    long id = beginSplit(prefix);
    awaitStage(id, "serving");
    return id;
  }

  public long beginSplit(String prefix) throws IOException {
    return begin("POST", "", "{\"prefix\":\"" + prefix + "\"}").number("id");
  }

  public void beginMove(long id, ClusterNode from, ClusterNode to) throws IOException {
    var _ = begin("POST", "/" + id + "/move", move(from.name(), to.name()));
    Await.until(CHANGE, "the table names " + to, () -> nodes(id).contains(to.name()));
  }

  public static String move(String from, String to) {
    return "{\"from\":\"%s\",\"to\":\"%s\"}".formatted(from, to);
  }

  /** Asks for a change until it is accepted. An election or an earlier change may be in its way. */
  public Fields begin(String method, String path, String body) throws IOException {
    return Await.value(
            CHANGE,
            method + " " + SHARDS + path + " " + body,
            () -> {
              NodeResponse response = node.client().call(method, SHARDS + path, body);
              if (response.status() >= 300) {
                throw new IOException(response.toString());
              }
              return response;
            })
        .json();
  }

  public void awaitStage(long id, String stage) {
    Await.until(
        CHANGE, "shard " + id + " is " + stage, () -> shard(id).text("stage").equals(stage));
  }

  /**
   * Waits until the nodes that the shard map names have files of the shard, and no others of these.
   */
  public void awaitFiles(long id, List<ClusterNode> among) {
    for (ClusterNode other : among) {
      Await.until(
          CHANGE,
          other + " has files of shard " + id + " only if the table says so",
          () -> {
            boolean isNamed = nodes(id).contains(other.name());
            return Stream.of("data", "raft")
                .allMatch(
                    part ->
                        Files.exists(other.folder().resolve(part + "/shards/" + id)) == isNamed);
          });
    }
  }
}
