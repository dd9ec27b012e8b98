package io.raftkv.adapters.grpc.etcd.parity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.protocol.etcd.AuthenticateRequest;
import io.raftkv.protocol.etcd.LeaderKey;
import io.raftkv.protocol.etcd.LeaseGrantRequest;
import io.raftkv.protocol.etcd.LeaseRevokeRequest;
import io.raftkv.protocol.etcd.LeaseTimeToLiveRequest;
import io.raftkv.protocol.etcd.Permission;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.testkit.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same random requests to etcd and to RaftKV, over gRPC and JSON, and compares the whole
 * answers. The variable {@code REFERENCE_ETCD} names the program of etcd 3.7. {@link Seeds} says
 * how to run other seeds.
 */
final class EtcdParityTest {
  private static final int STEPS = 60;
  private static final int ROUNDS = 8;
  private static final String ROOT = "root";
  static final String LIMITED = "limited";
  static final String ANONYMOUS = "anonymous";
  static final String WRONG_TOKEN = "wrong token";
  static final String DELETED = "deleted";
  static final String NEW_PASSWORD = "changed";
  private static final String ADMIN = "admin";
  private static final String READER = "reader";
  private static final String NO_ROLE = "plain";

  /** Requests whose numbers get all edge values. Locks come before leases, or they would wait. */
  private static final String WITH_NUMBERS =
      """
      LOCK {name: bA}
      CAMPAIGN {name: ZQ}
      PROCLAIM {leader: {key: ZS80, rev: 2, lease: 4}}
      RESIGN {leader: {key: ZS80, rev: 2, lease: 4}}
      GRANT {ID: 1, TTL: 1000}
      PUT {key: YQ}
      TXN {success: [{request_put: {key: Yg}}]}
      RANGE {key: YQ, range_end: AA}
      RANGE_STREAM {key: YQ, range_end: AA}
      TXN {success: [{request_range: {key: YQ, range_end: AA}}]}
      TXN {compare: [{key: YQ, result: LESS, target: VERSION, version: 1}]}
      TXN {compare: [{key: YQ, result: GREATER, target: CREATE, create_revision: 1}]}
      TXN {compare: [{key: Yw, result: LESS, target: MOD, mod_revision: 1}]}
      TXN {compare: [{key: YQ, result: GREATER, target: LEASE, lease: 1}]}
      TIME_TO_LIVE {keys: true}
      KEEP_ALIVE {}
      REVOKE {}
      HASH {}
      COMPACT {}
      ALARM {action: DEACTIVATE, alarm: NOSPACE}
      MOVE_LEADER {}
      MEMBER_REMOVE {}
      MEMBER_PROMOTE {}
      MEMBER_UPDATE {peerURLs: ['http://127.0.0.1:1']}
      """;

  /** Requests that each kind of caller sends, besides random ones. They change no caller. */
  private static final String BY_EACH_CALLER =
      """
      USER_GET {name: 'SELF'}
      USER_GET {name: root}
      ROLE_GET {role: 'SELF'}
      ROLE_GET {role: root}
      USER_GRANT {user: 'SELF', role: root}
      USER_REVOKE {name: root, role: root}
      USER_DELETE {name: root}
      ROLE_DELETE {role: root}
      LOGIN {name: reader, password: secret}
      AUTH_ENABLE {}
      STATUS {}
      HASH {}
      ALARM {}
      ALARM {action: ACTIVATE}
      ALARM {action: DEACTIVATE, alarm: NOSPACE}
      COMPACT {revision: 1}
      MOVE_LEADER {targetID: 1}
      MEMBER_REMOVE {ID: 1}
      MEMBER_PROMOTE {ID: 1}
      DOWNGRADE {version: '3.0'}
      DOWNGRADE {action: ENABLE, version: x}
      DOWNGRADE {action: CANCEL}
      """;

  @Test
  void randomRequestsGetTheAnswersOfEtcd(@TempDir Path folder) {
    String program = System.getenv().getOrDefault("REFERENCE_ETCD", "");
    assumeTrue(!program.isEmpty(), "REFERENCE_ETCD does not name a program of etcd 3.7");
    Seeds.forEach(
        LongStream.of(1, 2),
        seed -> {
          try (RealEtcd etcd = new RealEtcd(program, Files.createTempDirectory(folder, "etcd"));
              ServedEtcd served = new ServedEtcd();
              ParityClient theirs = new ParityClient(etcd.port);
              ParityClient ours = new ParityClient(served.endpoint.address().getPort())) {
            new Run(new Random(seed), theirs, ours).run();
          }
        });
  }

  private static final class Run {
    private final Random random;
    private final RandomRequests requests;
    private final ParityClient theirs;
    private final ParityClient ours;
    private List<String> users = List.of(ROOT);

    Run(Random random, ParityClient theirs, ParityClient ours) {
      this.random = random;
      this.requests = new RandomRequests(random);
      this.theirs = theirs;
      this.ours = ours;
    }

    void run() throws Exception {
      compare(
          Rpc.AUTH_ENABLE,
          Rpc.AUTH_ENABLE.newRequest().build(),
          ROOT,
          false); // waits for the start
      compareEdges();
      compareNegativeLease(-26);
      compareNegativeLease(Long.MIN_VALUE);
      rounds(ROUNDS);
      enableAuth();
      compareCallers();
      users = List.of(ROOT, ROOT, ROOT, LIMITED, LIMITED, LIMITED, LIMITED, ANONYMOUS, WRONG_TOKEN);
      rounds(ROUNDS);
      asRoot(Rpc.AUTH_DISABLE, "{}");
      users = List.of(ANONYMOUS);
      rounds(1);
    }

    private void compareEdges() throws Exception {
      for (String line : WITH_NUMBERS.lines().toList()) {
        String[] call = line.split(" ", 2);
        Rpc rpc = Rpc.valueOf(call[0]);
        for (Message request : RandomRequests.withEdges(parse(rpc, call[1]))) {
          step(rpc, request, ROOT);
        }
      }
      compareWatches(
          RandomRequests.withEdges(
              WatchCreateRequest.newBuilder().setKey(RandomRequests.bytes("a")).build()));
    }

    private void compareNegativeLease(long id) throws Exception {
      asRoot(Rpc.GRANT, "{ID: '%d', TTL: 1000}".formatted(id));
      asRoot(Rpc.LEASES, "{}");
      asRoot(Rpc.LOCK, "{name: bA, lease: '%d'}".formatted(id));
      Message campaign = parse(Rpc.CAMPAIGN, "{name: ZQ, lease: '%d'}".formatted(id));
      var leader = compare(Rpc.CAMPAIGN, campaign, ROOT, false).get("leader");
      asRoot(Rpc.PROCLAIM, "{leader: %s, value: eA}".formatted(leader));
      asRoot(Rpc.LEADER, "{name: ZQ}");
      asRoot(Rpc.RESIGN, "{leader: %s}".formatted(leader));
      asRoot(Rpc.TIME_TO_LIVE, "{ID: '%d', keys: true}".formatted(id));
      asRoot(Rpc.REVOKE, "{ID: '%d'}".formatted(id));
    }

    private void compareCallers() throws Exception {
      List<String> added = List.of(ADMIN, READER, NO_ROLE, DELETED, NEW_PASSWORD);
      for (String user : added) {
        asRoot(Rpc.USER_ADD, "{name: %s, password: secret}".formatted(user));
        login(user);
      }
      asRoot(Rpc.USER_GRANT, "{user: admin, role: root}");
      asRoot(Rpc.ROLE_ADD, "{name: reader}");
      asRoot(Rpc.ROLE_GRANT, "{name: reader, perm: {key: AA, range_end: AA}}");
      asRoot(Rpc.USER_GRANT, "{user: reader, role: reader}");
      asRoot(Rpc.USER_DELETE, "{name: deleted}");
      asRoot(Rpc.USER_PASSWORD, "{name: changed, password: other}");
      for (String user :
          Stream.concat(added.stream(), Stream.of(ROOT, LIMITED, ANONYMOUS, WRONG_TOKEN))
              .toList()) {
        for (String line : BY_EACH_CALLER.replace("SELF", user).lines().toList()) {
          String[] call = line.split(" ", 2);
          step(Rpc.valueOf(call[0]), parse(Rpc.valueOf(call[0]), call[1]), user);
        }
        boolean isAdmin = user.equals(ROOT) || user.equals(ADMIN);
        for (Rpc rpc : Rpc.values()) {
          if (rpc.path.startsWith("auth/") && !(isAdmin && rpc == Rpc.AUTH_DISABLE)) {
            step(rpc, requests.next(rpc.newRequest()), user);
          }
        }
        if (!isAdmin) {
          step(
              Rpc.USER_PASSWORD,
              parse(Rpc.USER_PASSWORD, "{name: '%s', password: x}".formatted(user)),
              user);
        }
      }
    }

    private void login(String user) throws Exception {
      Message login = AuthenticateRequest.newBuilder().setName(user).setPassword("secret").build();
      for (ParityClient client : List.of(theirs, ours)) {
        client.tokens.put(
            user, client.call(Rpc.LOGIN, login, user, false).get("token").getAsString());
      }
    }

    private void rounds(int count) throws Exception {
      for (int round = 0; round < count; round++) {
        for (int i = 0; i < STEPS; i++) {
          step(requests.rpc());
        }
        compareWatches(
            Stream.generate(() -> requests.next(WatchCreateRequest.newBuilder()))
                .limit(4)
                .toList());
      }
    }

    /** Enables authentication. The limited user may change a to c, e to f, and random ranges. */
    private void enableAuth() throws Exception {
      for (String user : List.of(ROOT, LIMITED)) {
        asRoot(Rpc.USER_ADD, "{name: %s, password: secret}".formatted(user));
        asRoot(Rpc.ROLE_ADD, "{name: %s}".formatted(user));
        asRoot(Rpc.USER_GRANT, "{user: %s, role: %s}".formatted(user, user));
      }
      asRoot(
          Rpc.ROLE_GRANT, "{name: limited, perm: {permType: READWRITE, key: YQ, range_end: Yw}}");
      for (int i = 0; i < 3; i++) {
        asRoot(
            Rpc.ROLE_GRANT,
            "{name: limited, perm: %s}"
                .formatted(ParityClient.print(requests.next(Permission.newBuilder()))));
      }
      asRoot(
          Rpc.ROLE_GRANT, "{name: limited, perm: {permType: READWRITE, key: ZQ, range_end: Zg}}");
      asRoot(Rpc.AUTH_ENABLE, "{}");
      for (ParityClient client : List.of(theirs, ours)) {
        client.tokens.put(WRONG_TOKEN, "wrong");
      }
      login(ROOT);
      login(LIMITED);
      asRoot(Rpc.GRANT, "{ID: 1, TTL: 1000}");
      asRoot(Rpc.PUT, "{key: AA, lease: 1}");
      compare(
          Rpc.TIME_TO_LIVE,
          LeaseTimeToLiveRequest.newBuilder().setKeys(true).build(),
          LIMITED,
          false);
      asRoot(Rpc.LOCK, "{name: QQ, lease: 1}");
      step(Rpc.UNLOCK, parse(Rpc.UNLOCK, "{key: QS8x}"), LIMITED); // denied
      asRoot(Rpc.LOCK, "{name: QQ, lease: 1}");
      asRoot(Rpc.UNLOCK, "{key: QS8x}");
      asRoot(Rpc.ROLE_GET, "{role: root}");
      asRoot(Rpc.ROLE_DELETE, "{role: root}");
      asRoot(Rpc.USER_DELETE, "{name: root}");
      asRoot(Rpc.USER_REVOKE, "{name: root, role: root}");
    }

    private static Message parse(Rpc rpc, String json) throws Exception {
      Message.Builder request = rpc.newRequest();
      JsonFormat.parser().merge(json, request);
      return request.build();
    }

    private void asRoot(Rpc rpc, String json) throws Exception {
      compare(rpc, parse(rpc, json), ROOT, random.nextBoolean());
    }

    private String anyUser() {
      return users.get(random.nextInt(users.size()));
    }

    private void step(Rpc rpc) throws Exception {
      step(rpc, requests.next(rpc.newRequest()), anyUser());
    }

    private void step(Rpc rpc, Message request, String user) throws Exception {
      if (KnownDifferences.concern(rpc, request, user)) {
        return;
      }
      JsonObject answer =
          compare(rpc, request, user, !rpc.path.isEmpty() && random.nextInt(3) == 0);
      if (request instanceof LeaseGrantRequest grant
          && grant.getTTL() < 1_000
          && answer.has("ID")) {
        for (ParityClient client : List.of(theirs, ours)) { // it would expire at different moments
          var _ =
              client.call(
                  Rpc.REVOKE,
                  LeaseRevokeRequest.newBuilder().setID(grant.getID()).build(),
                  ROOT,
                  false);
        }
      }
      if (rpc == Rpc.CAMPAIGN && answer.has("leader")) {
        LeaderKey.Builder leader = LeaderKey.newBuilder();
        JsonFormat.parser().merge(answer.get("leader").toString(), leader);
        requests.leader = leader.build();
      }
    }

    private JsonObject compare(Rpc rpc, Message request, String user, boolean asJson)
        throws Exception {
      JsonObject expected =
          KnownDifferences.comparable(rpc, theirs.call(rpc, request, user, asJson));
      JsonObject actual = KnownDifferences.comparable(rpc, ours.call(rpc, request, user, asJson));

      String sent = ParityClient.print(request);
      if (sent.contains("keys_only")) {
        List.of(expected, actual).forEach(KnownDifferences::removeLeases);
      }
      if (!KnownDifferences.explain(rpc, request, expected, actual)) {
        assertEquals(expected, actual, rpc + " by " + user + ": " + sent);
      }
      if (expected.get("header") instanceof JsonObject header && header.has("revision")) {
        requests.revision = header.get("revision").getAsLong();
      }
      return expected;
    }

    /** The same watches on a stream of each protocol. */
    private record Streams(WatchTranscript grpc, WatchTranscript json) {
      static Streams open(ParityClient client, List<Message> creations, String user)
          throws InterruptedException {
        return new Streams(
            new WatchTranscript(client, creations, user, false),
            new WatchTranscript(client, creations, user, true));
      }

      List<?> end() throws InterruptedException {
        grpc.catchUp();
        return List.of(json.endLike(grpc), grpc.end());
      }
    }

    private record Watched(String description, Streams theirs, Streams ours) {}

    private void compareWatches(List<Message> watches) throws Exception {
      List<Watched> all = new ArrayList<>();
      for (Message request : watches) {
        WatchCreateRequest watch = (WatchCreateRequest) request;
        String user = anyUser();
        // No progress would show where the events of such a watch end.
        boolean isEndless =
            watch.getStartRevision() > requests.revision + 1 || watch.getWatchId() == -1;
        if (isEndless || KnownDifferences.concern(Rpc.WATCH, watch, user)) {
          continue;
        }
        Message creation = WatchRequest.newBuilder().setCreateRequest(watch).build();
        List<Message> creations =
            Collections.nCopies(watch.getStartRevision() == 0 ? 2 : 1, creation);

        all.add(
            new Watched(
                "WATCH by " + user + ": " + ParityClient.print(watch),
                Streams.open(theirs, creations, user),
                Streams.open(ours, creations, user)));
      }
      for (Rpc rpc : List.of(Rpc.PUT, Rpc.PUT, Rpc.TXN, Rpc.DELETE, Rpc.PUT, Rpc.REVOKE, Rpc.TXN)) {
        step(rpc);
      }
      asRoot(Rpc.PUT, "{key: YQ}"); // now each watch has reached its start
      for (Watched watched : all) {
        assertEquals(watched.theirs().end(), watched.ours().end(), watched.description());
      }
    }
  }
}
