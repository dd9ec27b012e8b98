package io.raftkv.client.spring;

import io.raftkv.client.BlockingKv;
import io.raftkv.client.NodeStatus;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The result of a health check, in the words of Actuator. */
record StoreHealth(String status, Map<String, ?> details) {
  private static final String UP = "UP";
  private static final String DOWN = "DOWN";
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /**
   * Returns the health of the first client that is down, or else of the first client, together with
   * that of the imports. Blocks.
   */
  static StoreHealth of(List<RaftKvClient> clients, @Nullable ImportRefresher imports) {
    List<StoreHealth> all =
        clients.stream().map(client -> check(client.withDeadline(DEADLINE))).toList();
    StoreHealth worst =
        all.stream().filter(one -> one.status.equals(DOWN)).findFirst().orElse(all.get(0));
    List<String> failures = imports == null ? List.of() : imports.failures();
    List<String> warnings = new ArrayList<>(imports == null ? List.of() : imports.warnings());
    clients.forEach(client -> warnings.addAll(client.recentLosses()));
    Map<String, Object> details = new LinkedHashMap<>(worst.details);
    if (!failures.isEmpty()) {
      details.put("imports", failures);
    }
    if (!warnings.isEmpty()) {
      details.put("warnings", warnings);
    }
    return new StoreHealth(failures.isEmpty() ? worst.status : DOWN, details);
  }

  private static StoreHealth check(BlockingKv client) {
    try {
      NodeStatus node = client.cluster().status();
      if (node.notReady().isPresent()) {
        // Each node tells its status, but only one that is ready serves a read. So the client moves
        // on.
        client.async().get("health").handle((entry, error) -> true).join();
        node = client.cluster().status();
      }
      return node.notReady().isPresent()
          ? new StoreHealth(DOWN, Map.of("node", node.nodeId(), "error", node.notReady().get()))
          : new StoreHealth(UP, Map.of("node", node.nodeId(), "revision", node.revision()));
    } catch (RaftKvException e) {
      return e.code().equals("unimplemented") // FakeRaftKv answers, but has no cluster
          ? new StoreHealth(UP, Map.of())
          : new StoreHealth(DOWN, Map.of("error", e.getMessage()));
    }
  }
}
