package io.raftkv.member;

import static io.raftkv.member.Members.await;
import static io.raftkv.member.Members.ready;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.Member;
import io.raftkv.client.RaftKvException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The cases in which the list of members is wrong, or unsafe to follow. {@link RedeploymentIT} has
 * the others.
 */
final class MemberListIT {
  private final Map<String, String> addresses = new HashMap<>();
  private final Map<String, RaftKvMember> running = new HashMap<>();
  @TempDir Path folder;

  @AfterEach
  void close() {
    running.values().parallelStream().forEach(RaftKvMember::close);
    running.clear();
  }

  /** Returns the list of these names, each of which is one letter. */
  private String list(String names) {
    return Stream.of(names.split(""))
        .map(name -> name + "=" + addresses.computeIfAbsent(name, _ -> Members.address()))
        .collect(Collectors.joining(","));
  }

  private RaftKvMember start(String name, String directory, String list, String... settings) {
    Optional.ofNullable(running.remove(name)).ifPresent(RaftKvMember::close);
    MemberBuilder builder = RaftKvMember.builder(name, folder.resolve(directory)).members(list);
    for (int i = 0; i < settings.length; i += 2) {
      builder.setting(settings[i], settings[i + 1]);
    }
    running.put(name, builder.start());
    return at(name);
  }

  private RaftKvMember at(String name) {
    return Objects.requireNonNull(running.get(name));
  }

  private void deploy(String names, String... settings) {
    Stream.of(names.split(""))
        .map(name -> start(name, name, list(names), settings))
        .toList()
        .forEach(Members::ready);
  }

  private void awaitSaying(String name, String code, String text) {
    await(
        name + " says: " + text,
        () -> at(name).health().code().equals(code) && at(name).health().message().contains(text));
  }

  private void awaitVoters(String name, String names) {
    await(
        "the voters are " + names,
        () ->
            at(name).client().cluster().members().stream()
                .filter(Member::voter)
                .map(Member::nodeId)
                .sorted()
                .collect(Collectors.joining())
                .equals(names));
  }

  @Test
  void clustersThatGetOneListServeNoneUntilOnlyOneHasData() {
    for (String name : List.of("a", "b", "c")) {
      deploy(name);
      at(name).client().put("owner", name);
    }
    close();
    start("a", "a", list("abc"));
    awaitSaying("a", "members_differ", "start b,c");
    start("b", "b", list("abc"));
    start("c", "empty c", list("abc"));
    awaitSaying("a", "members_differ", "the data of b belong to another cluster");
    awaitSaying(
        "b",
        "members_differ",
        "this node lists " + list("abc") + ", but the voters of its cluster are " + list("b"));
    var refused =
        assertThrows(
            RaftKvException.class,
            () -> at("b").client().withDeadline(Duration.ofSeconds(1)).put("k", ""));
    assertTrue(refused.getMessage().contains("belong to another cluster"), refused.getMessage());
    assertFalse(at("c").ready().isDone());

    assertEquals(
        "a", ready(start("b", "empty b", list("abc"))).client().get("owner").orElseThrow().utf8());
    awaitVoters("a", "abc");
  }

  @Test
  void anEmptyInstanceThatListsOnlyItselfGivesWayToItsCluster() {
    deploy("abc");
    at("a").client().put("key", "kept");
    start("c", "empty c", list("c"));
    awaitSaying("c", "removed", "another cluster expects this node to have data");
    assertEquals(
        "kept", ready(start("c", "empty c", list("abc"))).client().get("key").orElseThrow().utf8());
    awaitVoters("a", "abc");
  }

  @Test
  void anotherSpellingOfTheAddressesIsFollowed() {
    deploy("abc");
    close();
    addresses.replaceAll((_, address) -> address.replace("127.0.0.1", "localhost"));
    deploy("abc");
    await(
        "the cluster has the host names",
        () ->
            at("a").client().cluster().members().stream()
                .allMatch(member -> member.address().startsWith("localhost:")));
    at("b").client().put("key", "");
  }

  @Test
  void anotherServiceStaysOut() {
    deploy("abc", "raft.cluster_name", "billing");
    start("d", "d", list("dec"));
    awaitSaying("d", "joining", "but has reached a cluster of " + list("abc"));
    start("d", "d", list("abcd"), "raft.cluster_name", "mailer");
    awaitSaying("d", "joining", "that of the cluster is billing");
    assertEquals(3, at("a").client().cluster().members().size());
  }

  @Test
  void aRemovedInstanceJoinsAgainAndKeepsItsFormerData() {
    deploy("abc");
    at("a").client().put("key", "kept");
    close();
    deploy("ab");
    awaitVoters("a", "ab");
    assertEquals(
        "kept", ready(start("c", "c", list("abc"))).client().get("key").orElseThrow().utf8());
    assertTrue(Files.exists(folder.resolve("c/removed/1/member.properties")));

    awaitVoters("a", "ab"); // only c itself lists c
    var refused =
        assertThrows(RaftKvException.class, () -> at("a").client().cluster().promoteMember("c"));
    assertTrue(refused.getMessage().contains("once it is in the list"), refused.getMessage());
    deploy("abc");
    awaitVoters("a", "abc");
  }

  @Test
  void aRemovedInstanceFindsItsClusterAtNewAddresses() {
    deploy("abc");
    at("a").client().put("key", "kept");
    close();
    deploy("ab");
    awaitVoters("a", "ab");
    close();

    addresses.clear();
    deploy("abc");
    assertEquals("kept", at("c").client().get("key").orElseThrow().utf8());
    awaitVoters("a", "abc");
  }

  @Test
  void aSurvivorSaysWhatItLacks() {
    deploy("abc");
    close();
    start("a", "a", list("a"));
    awaitSaying(
        "a",
        "no_leader",
        "the cluster follows a list once a majority of its present voters runs with it");
    start("a", "a", list("abc"));
    start("b", "empty b", list("abc"));
    start("c", "empty c", list("abc"));
    awaitSaying("a", "no_leader", "b and c run, but have lost their data");
  }

  @Test
  void aLoneMemberTakesAnyPortAndGrowsWithAccessControl() {
    String key = "the-admin-key-of-this-test-and-no-other";
    String[] secure = {
      "auth.enabled",
      "true",
      "auth.admin_key",
      key,
      "auth.jwt_secret",
      "0123456789abcdef".repeat(2),
      "raft.cluster_token",
      "q7VdK2sXb9RwE4nGy6TzHc1MfJ8uLa3P"
    };
    ready(start("a", "a", "a=127.0.0.1:0", secure));
    deploy("abc", secure);
    try (var admin = at("c").clientBuilder().apiKey(key).build()) {
      await(
          "all vote", () -> admin.cluster().members().stream().filter(Member::voter).count() == 3);
    }
  }

  @Test
  void temporaryMembersShareNothing() {
    try (RaftKvMember one = ready(RaftKvMember.temporary().start());
        RaftKvMember two = ready(RaftKvMember.temporary().start())) {
      one.client().put("key", "");
      assertEquals(Optional.empty(), two.client().get("key"));
    }
    start("a", "a", list("a"));
    String why =
        assertThrows(IllegalStateException.class, () -> start("b", "a", list("b"))).toString();
    assertTrue(why.contains("another member of this program"), why);
  }
}
