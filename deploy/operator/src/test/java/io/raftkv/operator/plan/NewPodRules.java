package io.raftkv.operator.plan;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** The rules of the model {@link World} for a new pod of the serving timeline. */
final class NewPodRules {
  private NewPodRules() {}

  private static List<String> links(Transport transport) {
    return switch (transport) {
      case PLAIN -> List.of("plain");
      case TOKEN -> List.of("token");
      case TOKEN_OR_PLAIN -> List.of("token", "plain");
      case TLS -> List.of("certificate");
      case TLS_OR_PLAIN -> List.of("certificate", "token", "plain");
    };
  }

  static void check(World world, World.Server created, PlannerInput input) {
    List<PodFingerprint> active =
        world.servers.values().stream()
            .filter(server -> server.timeline == created.timeline)
            .filter(server -> server.phase == Node.Phase.ACTIVE)
            .map(server -> server.fingerprint)
            .filter(Objects::nonNull)
            .toList();
    // A change of the mode while no pod exists leaves no proven spec to fall back on.
    boolean hasProven = world.state.proven() != null;
    assertTrue(
        !hasProven
            || active.stream()
                    .filter(fingerprint -> fingerprint.revision().equals(World.BAD))
                    .count()
                <= 1,
        "a bad version must stop at one node");
    if (hasProven || !input.wantsNewTimeline()) {
      Transport own = Transport.of(Objects.requireNonNull(created.fingerprint).mode());
      assertTrue(
          active.stream()
              .allMatch(
                  other -> !Collections.disjoint(links(own), links(Transport.of(other.mode())))),
          "the new pod cannot connect to another one");
    }
  }
}
