package io.raftkv.simulation.model;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.simulation.engine.Simulator;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** All rules of one run. Clients report their requests and replies here. */
public final class Judge {
  private final Simulator simulator;
  private final Timeline timeline = new Timeline();
  private final LeaseRules leases;
  private final RightsRules rights;
  private final LockRules locks;
  private final WriteRules writes;
  private final ReadRules reads;
  private final PastRules past;
  private final LogReader logs;
  private final long clockErrorMillis;
  private int operations;

  /**
   * Creates the rules for an empty store.
   *
   * @param clockErrorMillis how far a clock that counts can be from the true time
   */
  public Judge(Simulator simulator, long clockErrorMillis) {
    this.simulator = simulator;
    this.clockErrorMillis = clockErrorMillis;
    leases = new LeaseRules(simulator);
    rights = new RightsRules(simulator);
    locks = new LockRules(simulator, timeline, leases);
    writes = new WriteRules(simulator, timeline, leases, rights, clockErrorMillis);
    reads = new ReadRules(simulator, timeline, rights);
    past = new PastRules(simulator, timeline, rights, clockErrorMillis);
    logs = new LogReader(simulator, timeline, leases, rights, clockErrorMillis);
  }

  public Timeline timeline() {
    return timeline;
  }

  public LeaseRules leases() {
    return leases;
  }

  public RightsRules rights() {
    return rights;
  }

  public LockRules locks() {
    return locks;
  }

  public ReadRules reads() {
    return reads;
  }

  public PastRules past() {
    return past;
  }

  public LogReader logs() {
    return logs;
  }

  /**
   * Returns the rules for a watch that is about to be opened, from a revision or with 0 from now.
   */
  public WatchRules watch(String name, SimulatedUser user, KeyRange range, long startRevision) {
    return new WatchRules(simulator, timeline, rights, name, user, range, startRevision);
  }

  /** Returns the rules for a diff that is about to begin. */
  public UndoRules undo(SimulatedUser user) {
    return new UndoRules(simulator, this, user, clockErrorMillis);
  }

  /** Notes a request that is about to be sent for the first time. */
  public Operation invoke(SimulatedUser user, KvRequest<?> request, Duration timeToLive) {
    Operation operation =
        new Operation(++operations, user, request, timeToLive, timeline, simulator);
    if (request instanceof KvRequest.Write) {
      writes.add(operation);
    }
    return operation;
  }

  /**
   * Notes an attempt, and returns what takes its reply. The reply is empty if the user was not
   * admitted.
   */
  public <R> Consumer<Optional<R>> attempt(Operation operation, KvRequest<R> request, String node) {
    long sentNanos = simulator.nanos();
    operation.attemptsInDoubt++;
    simulator.trace().keys(() -> "to " + node + ": " + operation);
    return admitted -> {
      R reply = admitted.orElseGet(() -> request.refused(Refusal.RECOVERING));
      simulator
          .trace()
          .keys(() -> "from " + node + ": " + Descriptions.of(reply) + " for " + operation);
      if (request instanceof KvRequest.Write<R> write) {
        writes.replied(operation, write, reply, sentNanos);
        if (request instanceof KvRequest.Put
            && reply instanceof WriteReply.Applied(Outcome.Written _)
            && operation.step != null) {
          operation.step.versions.values().forEach(version -> reads.show(node, version));
        }
      } else {
        reads.replied(operation, node, reply);
      }
    };
  }

  /** Checks the rules that need the whole run. */
  public void finish() {
    writes.finish();
    past.finish();
  }
}
