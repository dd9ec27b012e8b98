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
      rounds(ROUNDS);
      enableAuth();
      users = List.of(ROOT, ROOT, ROOT, LIMITED, LIMITED, LIMITED, LIMITED, ANONYMOUS, WRONG_TOKEN);
      rounds(ROUNDS);
      asRoot(Rpc.AUTH_DISABLE, "{}");
      users = List.of(ANONYMOUS);
      rounds(1);
    }

    private void rounds(int count) throws Exception {
      for (int round = 0; round < count; round++) {
        for (int i = 0; i < STEPS; i++) {
          step(requests.rpc());
        }
        compareWatches();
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
        for (String user : List.of(ROOT, LIMITED)) {
          Message login =
              AuthenticateRequest.newBuilder().setName(user).setPassword("secret").build();
          client.tokens.put(
              user, client.call(Rpc.LOGIN, login, user, false).get("token").getAsString());
        }
      }
      asRoot(Rpc.GRANT, "{ID: 1, TTL: 1000}");
      asRoot(Rpc.PUT, "{key: AA, lease: 1}");
      compare(
          Rpc.TIME_TO_LIVE,
          LeaseTimeToLiveRequest.newBuilder().setKeys(true).build(),
          LIMITED,
          false);
      asRoot(Rpc.ROLE_GET, "{role: root}");
      asRoot(Rpc.ROLE_DELETE, "{role: root}");
      asRoot(Rpc.USER_DELETE, "{name: root}");
      asRoot(Rpc.USER_REVOKE, "{name: root, role: root}");
    }

    private void asRoot(Rpc rpc, String json) throws Exception {
      Message.Builder request = rpc.newRequest();
      JsonFormat.parser().merge(json, request);
      compare(rpc, request.build(), ROOT, random.nextBoolean());
    }

    private String anyUser() {
      return users.get(random.nextInt(users.size()));
    }

    private void step(Rpc rpc) throws Exception {
      Message request = requests.next(rpc.newRequest());
      String user = anyUser();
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
      if (!KnownDifferences.explain(rpc, expected, actual)) {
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

    private void compareWatches() throws Exception {
      List<Watched> all = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        WatchCreateRequest watch =
            (WatchCreateRequest) requests.next(WatchCreateRequest.newBuilder());
        String user = anyUser();
        // No progress would show where the events of such a watch end.
        boolean isEndless = watch.getStartRevision() == Long.MAX_VALUE || watch.getWatchId() == -1;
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
