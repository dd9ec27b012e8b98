package io.raftkv.adapters.grpc.legacy;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.AuthInterceptor;
import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.Fields;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.adapters.grpc.call.WatchStream;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.syntax.WatchOperations;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.protocol.kvstore.WatchEvent;
import io.raftkv.protocol.kvstore.WatchRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Watches for clients of the first RaftKV, with one message for each change of a key.
 *
 * <p>The operations have the names that these clients know. A compare-and-swap has a name of its
 * own. So has a write with a time to live, but only if the client asks for that name.
 *
 * <p>These clients resume a watch at the {@code raft_index} of its last event, plus one. An index
 * of the Raft log would lose events then: an entry may hold many writes, and the log of a restored
 * cluster begins again. So {@code raft_index} is the last revision that the client has received as
 * a whole.
 */
final class LegacyWatches {
  private static final String INITIAL = "initial";
  private static final String SWAP = "cas";
  private static final String PUT_WITH_TTL = "put_ttl";

  private final int maxKeyBytes;

  LegacyWatches(int maxKeyBytes) {
    this.maxKeyBytes = maxKeyBytes;
  }

  void open(WatchRequest request, StreamObserver<WatchEvent> client) {
    UnaryResponder.openStream(
        client,
        () -> {
          WatchQuery query = query(request);
          Set<String> operations = Set.copyOf(request.getOperationsList());
          Deque<WatchEvent.Builder> unsent = new ArrayDeque<>(1);
          WatchStream.open(
              AuthInterceptor.ADMISSION.get().watches(),
              query,
              (ServerCallStreamObserver<WatchEvent>) client,
              (signal, _, messages) -> events(signal, operations, unsent, messages));
        });
  }

  private WatchQuery query(WatchRequest request) {
    if (request.getStartRevision() < 0) {
      throw CallException.invalid("invalid_revision", "start_revision is positive, or 0 for now");
    }
    if (request.getStartRevision() > 0 && request.getSendInitialValue()) {
      throw CallException.invalid(
          "invalid_request",
          "send_initial_value shows the keys as they are now: leave out start_revision");
    }
    byte[] prefix =
        Fields.bound(ByteString.copyFromUtf8(request.getKeyPrefix()), "a prefix", maxKeyBytes);
    return new WatchQuery(
        KeyRange.prefix(prefix),
        kinds(request.getOperationsList()),
        request.getStartRevision(),
        0,
        request.getSendInitialValue(),
        WatchQuery.PROGRESS_INTERVAL);
  }

  private static Set<KeyChange.Kind> kinds(List<String> operations) {
    Set<KeyChange.Kind> kinds = EnumSet.noneOf(KeyChange.Kind.class);
    for (String operation : operations) {
      KeyChange.Kind kind =
          operation.equals(SWAP) || operation.equals(PUT_WITH_TTL)
              ? KeyChange.Kind.PUT
              : WatchOperations.kind(operation);
      if (kind == null) {
        throw CallException.invalid(
            "invalid_request",
            "operations are "
                + String.join(", ", WatchOperations.known(), SWAP, PUT_WITH_TTL)
                + ", or none for all");
      }
      kinds.add(kind);
    }
    return kinds;
  }

  /**
   * Sends events. The newest one waits in the queue until it is known whether it ends its revision.
   */
  private static void events(
      WatchSignal signal,
      Set<String> operations,
      Deque<WatchEvent.Builder> unsent,
      Consumer<WatchEvent> client) {
    switch (signal) {
      case WatchSignal.Initial(long revision, List<KeyEntry> entries, boolean last) -> {
        for (int i = 0; i < entries.size(); i++) {
          boolean whole = last && i == entries.size() - 1;
          client.accept(event(entries.get(i)).setRaftIndex(whole ? revision : 0).build());
        }
      }
      case WatchSignal.Changed(Changes of, List<KeyChange> shown, _, boolean hasMore) -> {
        for (KeyChange change : shown) {
          String operation = operation(change, operations);
          if (operations.isEmpty() || operations.contains(operation)) {
            if (!unsent.isEmpty()) {
              client.accept(unsent.remove().setRaftIndex(of.revision() - 1).build());
            }
            unsent.add(event(of, change, operation));
          }
        }
        if (!hasMore && !unsent.isEmpty()) {
          client.accept(unsent.remove().setRaftIndex(of.revision()).build());
        }
      }
      // These clients know neither of these signals.
      case WatchSignal.Opened _, WatchSignal.Progress _ -> {}
      case WatchSignal.Ended _ -> throw new IllegalArgumentException("an end is no event");
    }
  }

  private static String operation(KeyChange change, Set<String> operations) {
    if (change.kind() == KeyChange.Kind.PUT) {
      if (change.conditional()) {
        return SWAP;
      }
      if (change.now().hasDeadline() && operations.contains(PUT_WITH_TTL)) {
        return PUT_WITH_TTL;
      }
    }
    return WatchOperations.word(change.kind());
  }

  private static WatchEvent.Builder event(KeyEntry entry) {
    return event(entry.key(), entry.versioned()).setOperation(INITIAL);
  }

  private static WatchEvent.Builder event(Changes of, KeyChange change, String operation) {
    return event(change.key(), change.now())
        .setOperation(operation)
        .setRaftTerm(of.term())
        .setTimestamp(TimeUnit.MILLISECONDS.toNanos(of.atMillis()));
  }

  private static WatchEvent.Builder event(Key key, VersionedValue now) {
    WatchEvent.Builder event =
        WatchEvent.newBuilder()
            .setKey(key.utf8())
            .setVersion(now.version())
            .setRevision(now.modRevision());
    return now.isTombstone() ? event : event.setValue(Fields.bytes(now.value()));
  }
}
