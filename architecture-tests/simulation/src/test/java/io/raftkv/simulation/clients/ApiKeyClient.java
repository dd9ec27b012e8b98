package io.raftkv.simulation.clients;

import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.problem.Problem;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.simulation.cluster.Server;
import io.raftkv.simulation.engine.RareEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Uses the first user's API key. The last use that the auth state records must be a time at which a
 * node has accepted the key, and must never go back.
 */
final class ApiKeyClient implements Client {
  /** The error of a corrected time, which is the time that its report was under way. */
  private static final long CORRECTION_MILLIS_MAX = 30_000;

  private final Workload workload;
  private final Set<Long> usedMillis = new HashSet<>();

  /**
   * The true times of the uses at nodes whose clocks are so wrong that the leader corrects them.
   */
  private final List<Long> correctedMillis = new ArrayList<>();

  private long recordedMillis;

  ApiKeyClient(Workload workload) {
    this.workload = workload;
    this.recordedMillis = lastUseMillis(); // a restored store may have one
  }

  @Override
  public void step() {
    workload.think(500, 3_000);
    Server server = workload.anyServer();
    server.process().pool().execute(() -> use(server));
    long before = recordedMillis;
    recordedMillis = lastUseMillis();
    if (recordedMillis != before) {
      workload.simulator.count(RareEvent.KEY_USE_RECORDED);
      workload.simulator.check(
          recordedMillis > before && wasUsedAt(recordedMillis),
          () -> "the last use of the API key has changed from " + before + " to " + recordedMillis);
    }
  }

  private void use(Server server) {
    var key = new Credentials.ApiKey(Server.ADMIN_KEY);
    follow(server, server.admission().admit(key, Server.ORIGIN, Action.READ_KEYS, "request"));
  }

  private void follow(Server server, Admission decision) {
    noteUse(server); // a node may accept the key, and then put the request off or be unavailable
    switch (decision) {
      case Admission.Granted _ -> {}
      case Admission.Later(var reply, var next) -> {
        var _ = reply.thenAccept(known -> follow(server, next.apply(known)));
      }
      case Admission.Refused(Problem why) ->
          workload.simulator.check(
              why.kind() == Problem.Kind.UNAVAILABLE,
              () -> server.name() + " refuses the API key: " + why.message());
    }
  }

  private void noteUse(Server server) {
    usedMillis.add(server.clock().millis());
    if (server.clock().report().millis() == StoreClock.UNKNOWN) {
      correctedMillis.add(workload.simulator.millis());
    }
  }

  private boolean wasUsedAt(long millis) {
    return usedMillis.contains(millis)
        || correctedMillis.stream()
            .anyMatch(use -> Math.abs(use - millis) <= CORRECTION_MILLIS_MAX);
  }

  private long lastUseMillis() {
    return workload.cluster.first().authState().keys().stream()
        .mapToLong(ApiKey::lastUsedMillis)
        .max()
        .orElseThrow();
  }

  /** Nodes report once a minute, and so mostly after the load has ended. */
  @Override
  public boolean isPassive() {
    return true;
  }
}
