package io.raftkv.system.chaos;

import io.raftkv.domain.command.Precondition;
import io.raftkv.history.Call;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.history.HistoryRecorder.Invocation;
import io.raftkv.history.Reply;
import io.raftkv.system.chaos.KeyExchange.Ending;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client of a chaos run that sends random requests to random nodes, one at a time, and records
 * them. Half of its writes have an Idempotency-Key, and are repeated at other nodes until their
 * outcome is known. Not thread-safe.
 */
final class ChaosClient {
  private static final Duration DEADLINE_MAX = Duration.ofSeconds(5);
  private static final int THINKING_MILLIS_MAX = 8;
  private static final int AFTER_FAILURE_MILLIS = 30;
  private static final int ATTEMPTS_MAX = 6;
  private static final int REQUESTS_PER_PREFIX_DELETION = 50;

  private final String name;
  private final List<ClusterNode> nodes;
  private final ChaosKeys keys;
  private final HistoryRecorder.ClientProcess process;
  private final HistoryRecorder.ClientProcess observer; // reads what this client deletes
  private final ChaosTally tally;
  private final SplittableRandom random;
  private final Map<String, Seen> seen = new HashMap<>();
  private long writes;

  /** The last known state of a key; {@link Reply#NOT_STATED} for what the response did not say. */
  private record Seen(long version, long revision) {}

  /**
   * Creates a client.
   *
   * @param name a name that no other client ever uses in this store
   */
  ChaosClient(
      String name,
      List<ClusterNode> nodes,
      ChaosKeys keys,
      HistoryRecorder recorder,
      ChaosTally tally,
      SplittableRandom random) {
    this.name = name;
    this.nodes = List.copyOf(nodes);
    this.keys = keys;
    this.process = recorder.process();
    this.observer = recorder.process();
    this.tally = tally;
    this.random = random;
  }

  /** Sends requests until {@code goOn} returns false. */
  void runWhile(BooleanSupplier goOn) {
    while (goOn.getAsBoolean()) {
      String key = keys.pick(random);
      boolean answered =
          switch (random.nextInt(REQUESTS_PER_PREFIX_DELETION) == 0 ? -1 : random.nextInt(20)) {
            case -1 -> deleteAll(ChaosKeys.prefixOf(key));
            case 0, 1, 2 -> write(key, new Call.Put(value(), expected(key, false)));
            case 3 -> write(key, new Call.Put(value(), expected(key, true)));
            case 4 -> write(key, new Call.Delete(deletable(key)));
            case 5 -> write(key, new Call.Delete(Precondition.NONE));
            case 6, 7, 8, 9, 10 -> write(key, new Call.Put(value(), Precondition.NONE));
            default -> read(key);
          };
      int wait = answered ? random.nextInt(THINKING_MILLIS_MAX) : AFTER_FAILURE_MILLIS;
      Await.pass(Duration.ofMillis(wait));
    }
  }

  private String value() {
    return name + "." + (writes + 1);
  }

  /** Returns a precondition that will probably hold. */
  private Precondition expected(String key, boolean byVersion) {
    Seen last = seen.get(key);
    if (last == null || last.version() == 0 || last.revision() == 0) {
      return new Precondition.Absent();
    }
    if (byVersion && last.version() != Reply.NOT_STATED) {
      return new Precondition.VersionIs(last.version());
    }
    return last.revision() == Reply.NOT_STATED
        ? new Precondition.Exists()
        : new Precondition.RevisionIn(List.of(last.revision()));
  }

  /** Returns a precondition for a delete that will probably hold. */
  private Precondition deletable(String key) {
    return expected(key, false) instanceof Precondition.RevisionIn revision
        ? revision
        : new Precondition.Exists();
  }

  private NodeClient client(ClusterNode node) {
    return node.client().within(Duration.ofMillis(random.nextLong(500, DEADLINE_MAX.toMillis())));
  }

  private ClusterNode anyNode() {
    return nodes.get(random.nextInt(nodes.size()));
  }

  /**
   * Sends a read to a random node and returns whether it was answered. An unanswered read says
   * nothing, so the history omits it.
   */
  boolean read(String key) {
    return read(key, anyNode());
  }

  /** Sends a read to this node and returns whether it was answered. */
  boolean read(String key, ClusterNode node) {
    Call read = new Call.Read();
    Invocation invocation = process.invoke(key, read);
    Ending ending = KeyExchange.send(client(node), key, read, "");
    tally.count(node.name(), ending);
    if (ending instanceof Ending.Answered(Reply reply)) {
      invocation.answered(reply);
      see(key, reply);
      return true;
    }
    invocation.refused();
    return false;
  }

  private boolean write(String key, Call.Write write) {
    Invocation invocation = process.invoke(key, write);
    switch (repeat((node, id) -> KeyExchange.send(client(node), key, write, id))) {
      case Ending.Answered(Reply reply) -> {
        invocation.answered(reply);
        see(key, reply);
        return true;
      }
      case Ending.Refused _ -> invocation.refused();
      case Ending.Unknown _, Ending.Unexpected _ -> invocation.unknown();
    }
    return false;
  }

  /**
   * Sends a write once, or with an Idempotency-Key until its outcome is known.
   *
   * @param send sends the write to a node, with the Idempotency-Key unless it is empty
   * @return the outcome of all attempts together
   */
  private Ending repeat(BiFunction<ClusterNode, String, Ending> send) {
    writes++;
    boolean retried = random.nextBoolean();
    String idempotencyKey = retried ? name + "/" + writes : "";
    @Nullable Ending doubt = null;
    Ending last = new Ending.Refused("");
    for (int attempt = 0; attempt < (retried ? ATTEMPTS_MAX : 1); attempt++) {
      ClusterNode node = anyNode();
      last = send.apply(node, idempotencyKey);
      tally.count(node.name(), last);
      switch (last) {
        case Ending.Answered answered -> {
          return answered;
        }
        case Ending.Refused _ -> Await.pass(Duration.ofMillis(AFTER_FAILURE_MILLIS));
        case Ending.Unknown _, Ending.Unexpected _ -> doubt = last;
      }
    }
    return doubt == null ? last : doubt;
  }

  /** Deletes all keys with the prefix, which is an operation on each of them at one revision. */
  private boolean deleteAll(String prefix) {
    List<String> all = ChaosKeys.below(prefix);
    String target = "/keys?prefix=" + prefix + (random.nextBoolean() ? "&previous=true" : "");
    List<Invocation> deletions = process.invokeOnEach(all, new Call.Delete(Precondition.NONE));
    List<Invocation> reads = observer.invokeOnEach(all, new Call.Read());
    AtomicReference<@Nullable PrefixDeletion> done = new AtomicReference<>();
    Ending ending =
        repeat(
            (node, id) -> {
              try {
                String[] headers =
                    id.isEmpty() ? new String[0] : new String[] {"Idempotency-Key", id};
                NodeResponse response = client(node).call("DELETE", target, "", headers);
                done.set(PrefixDeletion.of(response, all));
                return PrefixDeletion.ending(response, done.get());
              } catch (IOException e) {
                return KeyExchange.failed(e);
              }
            });
    PrefixDeletion deletion = done.get();
    for (int i = 0; i < all.size(); i++) {
      if (deletion != null && deletion.previous().size() > i) {
        reads.get(i).answered(deletion.previous().get(i));
      } else {
        reads.get(i).refused();
      }
      if (deletion != null) {
        deletions.get(i).answered(deletion.deleted().get(i));
        see(all.get(i), deletion.deleted().get(i));
      } else if (ending instanceof Ending.Refused) {
        deletions.get(i).refused();
      } else {
        deletions.get(i).unknown();
      }
    }
    return deletion != null;
  }

  private void see(String key, Reply reply) {
    seen.put(
        key,
        switch (reply) {
          case Reply.Written(long version, long revision) -> new Seen(version, revision);
          case Reply.Failed(long version, long revision) -> new Seen(version, revision);
          case Reply.Found found -> new Seen(found.version(), found.revision());
          case Reply.Deleted _, Reply.Absent _ -> new Seen(0, 0);
        });
  }
}
