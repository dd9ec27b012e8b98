package io.raftkv.operator.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.operator.api.Specs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes of TLS and access control in the model {@link World}, which checks each stop. */
final class TlsSwitchTest {
  private static final String ON = "tls: {enabled: true}";
  private static final String OFF = "tls: {enabled: false}";
  private static final String OLD = "version: 1.3.0";

  private static World formed(String fields) {
    World world = new World(1, fields);
    assertInstanceOf(Step.Idle.class, world.run().action());
    return world;
  }

  /** Changes the spec, and returns the modes of the new pods, up to so many. */
  private static List<String> started(World world, String fields, int most) {
    world.spec = Specs.cluster(fields);
    List<String> modes = new ArrayList<>();
    for (int i = 0; i < 500 && modes.size() < most; i++) {
      if (world.step().action() instanceof Step.CreatePod(int timeline, int ordinal, boolean _)) {
        modes.add(Objects.requireNonNull(world.server(timeline, ordinal).fingerprint).mode());
      }
      world.tick();
    }
    return modes;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        OFF + "|" + ON + "|https+plain https",
        ON + "|" + OFF + "|https+plain http+token+plain http+token",
        OFF + "|tls: {enabled: true, allowPlain: true}|https+plain",
        "tls: {enabled: true, allowPlain: true}|" + ON + "|https",
        OFF + "|auth: {enabled: true}|http+token+auth",
        OFF + "|auth: {enabled: true, allowAnonymous: true}|http+token+anonymous+auth",
        OLD + "|{" + OLD + ", auth: {enabled: true}, " + ON + "}|https+plain+auth https+auth",
        OLD + "|version: 1.3.1|http",
        OLD + "|version: 2.0.0|http+token+plain http+token",
        OLD + "|version: stable|http+token+plain http+token",
        OLD + "|{version: 2.0.0, config: {tls.peer_enabled: false}}|http",
        OLD + "|{version: 2.0.0, config: {tls.peer_allow_plain: true}}|http+token+plain",
        "{" + OLD + ", " + ON + "}|{version: 2.0.0, " + ON + "}|https",
        "config: {tls.peer_enabled: false}|" + OFF + "|http+token+plain http+token",
        OFF + "|config: {tls.peer_enabled: false}|http+token+plain http"
      })
  void eachRoundRestartsEachNodeOnce(String from, String to, String rounds) {
    World world = formed(from);
    List<String> expected = new ArrayList<>();
    for (String mode : rounds.split(" ", -1)) {
      expected.addAll(Collections.nCopies(3, mode));
    }
    assertEquals(expected, started(world, to, 99));
    assertInstanceOf(Step.Idle.class, world.step().action());
  }

  /** The operator of 1.3.0 gave each cluster without TLS the mode http. */
  @ParameterizedTest
  @CsvSource({"1.3.0, 0", "v1.3.0-own, 0", "stable, 0", "2.0.0, 6"})
  void aNewOperatorRestartsOnlyNodesThatCanEncryptTheirLinks(String version, int restarts) {
    World world = formed("version: " + version);
    PodFingerprint earlier = new PodFingerprint(version, "http");
    world.servers.values().forEach(server -> server.fingerprint = earlier);
    world.state = world.state.withProven(new OperatorState.Proven(earlier, world.spec));
    assertEquals(restarts, started(world, "version: " + version, 99).size());
    assertInstanceOf(Step.Idle.class, world.step().action());
  }

  @Test
  void aSwitchIsTakenBackFromEitherRound() {
    World world = formed(OLD);
    String on = "{" + OLD + ", " + ON + "}";
    assertEquals(List.of("https+plain", "https+plain"), started(world, on, 2));
    assertEquals(List.of("http", "http"), started(world, OLD, 99));
    assertEquals("https", started(world, on, 4).getLast());
    List<String> back = started(world, OLD, 99);
    assertEquals(List.of("http", "http", "http"), back.subList(back.size() - 3, back.size()));
  }

  @Test
  void anUpgradeIsTakenBackBeforeItsLastNode() {
    World world = formed(OLD);
    assertEquals(2, started(world, "version: 2.0.0", 2).size());
    assertEquals(List.of("http", "http"), started(world, OLD, 99));
  }

  @Test
  void nodesKeepTheirCertificateUntilTlsIsOff() {
    World world = formed("tls: {enabled: true, existingSecret: mine}");
    world.spec = Specs.cluster(OFF);
    assertEquals("mine", world.input().spec().tls().existingSecret());
  }

  /** An earlier operator restarted all nodes at once, and was replaced before it noted that. */
  @Test
  void nodesThatHaveSwitchedAtOnceAreLeftAlone() {
    World world = formed(OFF);
    for (World.Server server : world.servers.values()) {
      server.fingerprint = new PodFingerprint(world.spec.version(), "https");
    }
    assertEquals(List.of(), started(world, ON, 99));
    assertInstanceOf(Step.Idle.class, world.step().action());
  }

  /** A resource is deleted, and created again with TLS and access control. */
  @Test
  void aClusterWithoutPodsNeverServesWithLessProtection() {
    World world = formed(OFF);
    for (World.Server server : world.servers.values()) {
      server.fingerprint = null;
      server.running = false;
    }
    assertEquals(
        Collections.nCopies(3, "https+auth"),
        started(world, "{auth: {enabled: true}, " + ON + "}", 99));
  }
}
