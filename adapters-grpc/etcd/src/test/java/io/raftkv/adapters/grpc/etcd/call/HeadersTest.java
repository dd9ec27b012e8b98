package io.raftkv.adapters.grpc.etcd.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.protocol.etcd.AuthGrpc;
import io.raftkv.protocol.etcd.ElectionGrpc;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LockGrpc;
import io.raftkv.protocol.etcd.MaintenanceGrpc;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.ResponseHeader;
import io.raftkv.protocol.etcd.WatchGrpc;
import io.raftkv.testkit.time.RealTime;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No response has a lower revision in its header than an earlier one, whatever it is about. */
final class HeadersTest {
  /** Methods and their requests, among them reads of the past and writes that change nothing. */
  private static final String CALLS =
      """
      Put key:'a'
      Range key:'a' revision:2
      Range key:'a' range_end:'b' revision:2 serializable:true
      Range key:'b' range_end:'a'
      RangeStream key:'a' range_end:'b' revision:2
      Txn success{request_range{key:'a' revision:2}}
      Txn
      DeleteRange key:'absent'
      DeleteRange key:'absent' prev_kv:true
      DeleteRange key:'b' range_end:'a'
      Watch create_request{key:'a' start_revision:2}
      Watch create_request{key:'a'}
      Watch create_request{key:'b' range_end:'a'}
      Hash
      HashKV revision:2
      Compact revision:3
      LeaseGrant ID:1 TTL:60
      LeaseKeepAlive ID:1
      LeaseKeepAlive ID:9
      LeaseTimeToLive ID:9
      LeaseLeases
      LeaseRevoke ID:1
      LeaseGrant ID:2 TTL:60
      Lock name:'l' lease:2
      Lock name:'l' lease:2
      Unlock key:'absent'
      Campaign name:'e' lease:2
      Proclaim leader{name:'e' key:'e/2' lease:2 rev:TERM}
      Leader name:'e'
      Observe name:'e'
      Resign leader{name:'e' key:'e/2' lease:2 rev:TERM}
      Resign leader{name:'e' key:'e/2' lease:2 rev:TERM}
      Status
      Alarm
      Alarm action:DEACTIVATE
      Snapshot
      AuthStatus
      RoleAdd name:'r'
      RoleGrantPermission name:'r' perm{key:'a'}
      RoleGet role:'r'
      RoleList
      RoleRevokePermission role:'r' key:'a'
      UserAdd name:'u' password:'the first password'
      UserChangePassword name:'u' password:'the second password'
      UserGrantRole user:'u' role:'r'
      UserGet name:'u'
      UserList
      UserRevokeRole name:'u' role:'r'
      UserDelete name:'u'
      RoleDelete role:'r'
      """;

  /** The methods that have no header, are refused, or need a cluster or credentials. */
  private static final Set<String> OTHERS =
      Set.of("Defragment", "Downgrade", "MoveLeader", "AuthEnable", "AuthDisable", "Authenticate");

  private static final Map<String, MethodDescriptor<?, ?>> METHODS =
      Stream.of(
              KVGrpc.getServiceDescriptor(),
              WatchGrpc.getServiceDescriptor(),
              LeaseGrpc.getServiceDescriptor(),
              MaintenanceGrpc.getServiceDescriptor(),
              AuthGrpc.getServiceDescriptor(),
              LockGrpc.getServiceDescriptor(),
              ElectionGrpc.getServiceDescriptor())
          .flatMap(service -> service.getMethods().stream())
          .collect(Collectors.toMap(MethodDescriptor::getBareMethodName, method -> method));

  @Test
  void everyResponseHasAtLeastTheRevisionOfThePutBeforeIt() throws IOException {
    Set<String> called = new TreeSet<>(OTHERS);
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("other")).build();
    long term = 0;
    try (ServedEtcd served = new ServedEtcd()) {
      for (String line : CALLS.lines().toList()) {
        long before = KVGrpc.newBlockingStub(served.channel).put(put).getHeader().getRevision();
        String[] call = (line.replace("TERM", Long.toString(term)) + " ").split(" ", 2);
        long shown = revision(served, Objects.requireNonNull(METHODS.get(call[0])), call[1]);
        assertTrue(shown >= before, line + " shows " + shown + " after " + before);
        term = call[0].equals("Campaign") ? shown : term;
        called.add(call[0]);
      }
    }
    assertEquals(new TreeSet<>(METHODS.keySet()), called);
  }

  /** The node is a follower that applies another node's write only when it asks the leader. */
  @Test
  void aResponseWithoutAWriteOfKeysIncludesTheWritesOfOtherNodes() throws IOException {
    Command put = new Command.Put(Key.of("other"), Value.EMPTY, 0, Precondition.NONE);
    try (ServedEtcd served = new ServedEtcd()) {
      var _ = revision(served, KVGrpc.getPutMethod(), "key:'a'");
      served.barrier =
          () -> served.live.groupCommit().submit(put).thenApply(_ -> new ReadBarrier.Reached(null));
      // These write keys, need such a write before them, ask the leader, or may be stale.
      String others =
          "(Put|DeleteRange key:'absent'|LeaseKeepAlive ID:1|LeaseRevoke|Lock|Unlock|Campaign|Proclaim|Leader|Observe|Snapshot|Watch.*range_end|.*serializable).*";
      for (String line : CALLS.lines().filter(one -> !one.matches(others)).toList()) {
        long applied = ResponseHeaders.toEtcd(served.live.store().revision());
        String[] call = (line.replace("TERM", "1") + " ").split(" ", 2);
        assertTrue(
            revision(served, Objects.requireNonNull(METHODS.get(call[0])), call[1]) > applied,
            line);
      }
    }
  }

  @Test
  void aKeepAliveAtALaggingNodeHasTheLeadersRevisionOrFails() throws IOException {
    try (ServedEtcd served = new ServedEtcd()) {
      assertEquals(1, revision(served, LeaseGrpc.getLeaseGrantMethod(), "ID:1 TTL:60"));
      var _ =
          served
              .live
              .groupCommit()
              .submit(new Command.Put(Key.of("other"), Value.EMPTY, 0, Precondition.NONE))
              .join();
      served.lag = 1;
      served.barrier =
          () -> CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.TIMED_OUT));

      assertEquals(2, revision(served, LeaseGrpc.getLeaseKeepAliveMethod(), "ID:1"));
      StatusRuntimeException ofUnknownLease =
          assertThrows(
              StatusRuntimeException.class,
              () -> revision(served, LeaseGrpc.getLeaseKeepAliveMethod(), "ID:9"));
      assertEquals(Status.Code.UNAVAILABLE, ofUnknownLease.getStatus().getCode());
    }
  }

  @Test
  void aKnownShardWithoutAQuorumHasOnlyAStaleRevision() throws IOException {
    try (ServedEtcd served = new ServedEtcd()) {
      ReadYourWrites shard = new ReadYourWrites(() -> 0, RealTime.SCHEDULER);
      var store = served.live.store();
      var _ = revision(served, KVGrpc.getPutMethod(), "key:'a'");
      shard.whenKnown(store, KeyRange.ALL, ReadConsistency.LINEARIZABLE).join();
      served.barrier =
          () -> CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.NO_LEADER));

      shard.whenKnown(store, KeyRange.ALL, ReadConsistency.STALE).join();
      assertEquals(1, shard.last());
      assertThrows(
          CompletionException.class,
          shard.whenKnown(store, KeyRange.ALL, ReadConsistency.LINEARIZABLE)::join);
    }
  }

  @Test
  void theStatusNeedsNoQuorum() throws IOException {
    try (ServedEtcd served = new ServedEtcd()) {
      served.barrier = CompletableFuture::new;
      assertEquals(1, revision(served, MaintenanceGrpc.getStatusMethod(), ""));
    }
  }

  /** Returns the revision of the first response. */
  @SuppressWarnings("unchecked") // the request is built from the method's own prototype
  private static <Q, R> long revision(ServedEtcd served, MethodDescriptor<Q, R> method, String text)
      throws IOException {
    var requests = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
    Message.Builder request =
        ((Message) Objects.requireNonNull(requests.getMessagePrototype())).toBuilder();
    TextFormat.merge(text, request);
    Message response =
        (Message)
            ClientCalls.blockingServerStreamingCall(
                    served.channel, method, CallOptions.DEFAULT, (Q) request.build())
                .next();
    var whole = response.getDescriptorForType().findFieldByName("range_response");
    response = whole == null ? response : (Message) response.getField(whole);
    var header = response.getDescriptorForType().findFieldByName("header");
    return ((ResponseHeader) response.getField(header)).getRevision();
  }
}
