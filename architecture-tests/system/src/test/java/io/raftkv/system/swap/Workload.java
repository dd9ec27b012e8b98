package io.raftkv.system.swap;

import static io.raftkv.system.swap.SwappedMember.coded;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.system.harness.Await;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Random requests of all kinds that change etcd, and what etcd has acknowledged. Thread-safe. */
final class Workload {

  /** Each of these keys is written once, and never deleted. */
  final Map<String, String> written = new ConcurrentHashMap<>();

  final Set<String> grantedLeases = ConcurrentHashMap.newKeySet();
  final Set<String> revokedLeases = ConcurrentHashMap.newKeySet();
  final Set<String> users = ConcurrentHashMap.newKeySet();

  /** The highest revision in any response. */
  final AtomicLong revision = new AtomicLong(1);

  final AtomicLong compacted = new AtomicLong();

  /** The highest revision that any compaction has asked for. */
  final AtomicLong compactionSent = new AtomicLong(1);

  private final AtomicLong numbers = new AtomicLong();
  private volatile boolean hasAuth;

  /** The users who may only read. Only some versions of etcd accept them all. */
  private final Set<String> readers = ConcurrentHashMap.newKeySet();

  void enableAuth(SwappedMember at) {
    if (hasAuth) {
      return;
    }
    Map<String, ?> permission =
        Map.of("permType", "READWRITE", "key", coded("k/0"), "range_end", coded("k/5"));
    for (String name : List.of("root", "app")) {
      once(at, "auth/user/add", Map.of("name", name, "password", name));
      once(at, "auth/role/add", Map.of("name", name));
      once(at, "auth/user/grant", Map.of("user", name, "role", name));
      users.add(name);
    }
    once(at, "auth/role/grant", Map.of("name", "app", "perm", permission));
    addReader(at, "reader", Map.of("key", coded("k/7"), "range_end", coded("k/8")));
    addReader(at, "nothing", Map.of("key", "", "range_end", coded("\0")));
    once(at, "auth/enable", Map.of());
    hasAuth = true;
  }

  private void addReader(SwappedMember at, String name, Map<String, ?> permission) {
    once(at, "auth/user/add", Map.of("name", name, "password", name));
    once(at, "auth/role/add", Map.of("name", name));
    once(at, "auth/user/grant", Map.of("user", name, "role", name));
    try {
      var _ = at.call("root", "auth/role/grant", Map.of("name", name, "perm", permission));
    } catch (IOException _) {
      // Later versions refuse an empty key. The rights are compared with etcd's in any case.
    }
    readers.add(name);
  }

  Set<String> readers() {
    return readers;
  }

  /** Returns the users whose rights no later request changes. */
  List<String> lastingUsers() {
    return hasAuth ? Stream.concat(Stream.of("root", "app"), readers.stream()).toList() : List.of();
  }

  /** Repeats a call until it has had its effect, which an earlier attempt may have had. */
  static void once(SwappedMember at, String method, Map<String, ?> request) {
    Await.until(
        SwappedMember.TIMEOUT,
        method,
        () -> {
          try {
            return at.call("root", method, request) != null;
          } catch (SwappedMember.RefusedException e) {
            if (String.valueOf(e.getMessage())
                .matches("(?s).*(already exists|member not found).*")) {
              return true;
            }
            throw e;
          }
        });
  }

  boolean hasAuth() {
    return hasAuth;
  }

  /** Sends one request. etcd refuses some of them only when it applies them. */
  void send(SwappedMember at, Random random) {
    try {
      int kind = random.nextInt(40);
      if (kind < 28) {
        String user = hasAuth && random.nextInt(3) == 0 ? "app" : "root";
        note(kind < 10 ? putOnce(at, random) : changeKeys(at, user, random));
      } else if (kind < 36) {
        useLease(at, random);
      } else if (kind == 36) {
        compact(at, random);
      } else {
        changeUsers(at, random);
      }
    } catch (IOException _) {
      // Only what etcd has acknowledged must survive.
    }
  }

  private void note(JsonNode response) {
    revision.accumulateAndGet(response.path("header").path("revision").asLong(), Math::max);
  }

  private JsonNode putOnce(SwappedMember at, Random random) throws IOException {
    String key = coded("w/" + numbers.incrementAndGet());
    String value = coded(Long.toString(random.nextLong()).repeat(random.nextInt(9) == 0 ? 300 : 1));
    JsonNode response = at.call("root", "kv/put", Map.of("key", key, "value", value));
    written.put(key, value);
    return response;
  }

  private static JsonNode changeKeys(SwappedMember at, String user, Random random)
      throws IOException {
    String key = coded("k/" + random.nextInt(10));
    String other = coded("k/" + random.nextInt(10) + "x");
    Map<String, ?> put = Map.of("key", key, "value", coded("v" + random.nextInt(3)));
    Map<String, ?> delete = Map.of("key", key, "range_end", coded("k/" + random.nextInt(10) + "z"));
    return switch (random.nextInt(6)) {
      case 0 -> at.call(user, "kv/deleterange", Map.of("key", key));
      case 1 -> at.call("root", "kv/deleterange", delete);
      case 2 -> at.call(user, "kv/put", Map.of("key", key, "ignore_value", true));
      case 3 -> at.call(user, "kv/put", put);
      default ->
          at.call(
              user,
              "kv/txn",
              Map.of(
                  "compare",
                  List.of(Map.of("key", key, "target", "VALUE", "value", coded("v1"))),
                  "success",
                  List.of(Map.of("request_delete_range", Map.of("key", key))),
                  "failure",
                  List.of(
                      Map.of("request_put", Map.of("key", other, "value", key)),
                      Map.of("request_put", put))));
    };
  }

  /** Grants a lease with keys. Short ones end during the stop, as those of stopped clients do. */
  private void useLease(SwappedMember at, Random random) throws IOException {
    boolean isShort = random.nextBoolean();
    String id = Long.toString(numbers.incrementAndGet());
    var _ = at.call("root", "lease/grant", Map.of("ID", id, "TTL", isShort ? 2 : 3600));
    boolean isRevoked = !isShort && random.nextBoolean();
    if (!isShort && !isRevoked) {
      grantedLeases.add(id);
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      String key = coded((isShort ? "short/" : "long/") + random.nextInt(20));
      note(at.call("root", "kv/put", Map.of("key", key, "lease", id)));
    }
    if (isRevoked) {
      note(at.call("root", "kv/lease/revoke", Map.of("ID", id)));
      revokedLeases.add(id);
    }
  }

  private void compact(SwappedMember at, Random random) throws IOException {
    long upTo = Math.max(1, revision.get() - random.nextInt(60));
    compactionSent.accumulateAndGet(upTo, Math::max);
    var _ = at.call("root", "kv/compaction", Map.of("revision", upTo));
    compacted.accumulateAndGet(upTo, Math::max);
  }

  private void changeUsers(SwappedMember at, Random random) throws IOException {
    String name = "u" + numbers.incrementAndGet();
    var _ = at.call("root", "auth/user/add", Map.of("name", name, "password", name));
    users.add(name);
    var _ = at.call("root", "auth/role/add", Map.of("name", name));
    var _ = at.call("root", "auth/user/grant", Map.of("user", name, "role", name));
    var _ =
        at.call(
            "root", "auth/role/grant", Map.of("name", name, "perm", Map.of("key", coded(name))));
    var _ =
        switch (random.nextInt(4)) {
          case 0 -> at.call("root", "auth/role/delete", Map.of("role", name));
          case 1 -> at.call("root", "auth/user/revoke", Map.of("name", name, "role", name));
          case 2 -> at.call("root", "auth/role/revoke", Map.of("role", name, "key", coded(name)));
          default -> at.call("root", "auth/user/changepw", Map.of("name", name, "password", name));
        };
  }
}
