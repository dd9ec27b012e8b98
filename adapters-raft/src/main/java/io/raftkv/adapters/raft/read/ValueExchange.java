package io.raftkv.adapters.raft.read;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.ValueReplicas;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Fetches single values from the other members of a group, and serves theirs. Thread-safe. */
public final class ValueExchange implements ValueReplicas {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The time in which a silent member is not asked again, so that it delays no further value. */
  private static final Duration LEFT_ALONE = Duration.ofSeconds(20);

  private final LocalIdentity identity;
  private final ServingState serving;
  private final CurrentReplica current;
  private final PeerCalls peers;
  private volatile @Nullable StateMachine own;

  /** The times at which members were found silent, by their addresses. */
  private final Map<String, Long> silentNanos = new ConcurrentHashMap<>();

  public ValueExchange(GroupContext context) {
    this.identity = context.identity();
    this.serving = context.serving();
    this.current = context.current();
    this.peers = context.peers();
  }

  /** Sets the state from which the other members are served, and returns this object. */
  public ValueReplicas over(StateMachine state) {
    own = state;
    return this;
  }

  @Override
  public @Nullable Value fetch(Key key, long modRevision, Predicate<Value> fits)
      throws IOException {
    UUID clusterId = identity.clusterId();
    Members members = current.members();
    if (clusterId == null || members.names().isEmpty()) {
      throw new IOException("the other members are not known yet");
    }
    PeerMessage request =
        new PeerMessage.FetchValue(
            clusterId, modRevision, new PeerMessage.Bytes(key.asReadOnlyBuffer()));
    List<String> others = new ArrayList<>(members.names());
    others.remove(identity.nodeId());
    String silent = null;
    for (String name : others) {
      if (ask(Objects.requireNonNull(members.address(name)), request)
          instanceof PeerMessage.FetchedValue(PeerMessage.Bytes bytes)) {
        Value copy = Value.wrap(bytes.toArray());
        if (fits.test(copy)) {
          return copy;
        }
      } else {
        silent = name;
      }
    }
    if (silent != null) {
      throw new IOException(silent + " cannot answer");
    }
    return null;
  }

  private @Nullable PeerMessage ask(String address, PeerMessage request) throws IOException {
    silentNanos.values().removeIf(since -> System.nanoTime() - since > LEFT_ALONE.toNanos());
    if (silentNanos.containsKey(address)) {
      return null;
    }
    try {
      return peers.call(address, request, TIMEOUT).get();
    } catch (ExecutionException silent) {
      silentNanos.put(address, System.nanoTime());
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while a value came from " + address);
    }
  }

  /** Answers the request of another member. Waits for the disk. */
  public PeerMessage handle(PeerMessage.FetchValue request) {
    StateMachine state = own;
    Refusal refusal = serving.refusal();
    // A paused replica has a sound state. Two replicas may each wait for a value of the other.
    boolean isSound =
        refusal == null || refusal == Refusal.LOG_STALLED || refusal == Refusal.DISK_FULL;
    if (state == null || !isSound || state.view().revision() < request.modRevision()) {
      return new PeerMessage.Refused(refusal == null ? Refusal.RECOVERING : refusal);
    }
    byte[] key = request.key().toArray();
    Value value =
        key.length == 0 || key.length > Key.MAX_BYTES
            ? null
            : state.valueOf(Key.wrap(key), request.modRevision());
    ByteBuffer bytes;
    try {
      bytes = (value == null ? Value.EMPTY : value).asReadOnlyBuffer();
    } catch (UnreadableValueException e) {
      if (e.isPassing()) {
        return new PeerMessage.Refused(Refusal.OVERLOADED);
      }
      bytes = Value.EMPTY.asReadOnlyBuffer();
    }
    return new PeerMessage.FetchedValue(new PeerMessage.Bytes(bytes));
  }
}
