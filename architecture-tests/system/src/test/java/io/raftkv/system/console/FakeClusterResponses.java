package io.raftkv.system.console;

import java.util.Map;
import java.util.StringJoiner;

/**
 * Fake HTTP responses about cluster members that do not exist, for {@link Browser#stubResponses}.
 */
final class FakeClusterResponses {
  private FakeClusterResponses() {}

  /**
   * Returns the responses for a cluster with these states of its members, which are named m1, m2
   * and so on. The server is m1.
   *
   * @param domain what follows in each member's name
   * @param more further fields of the members that answer, with a comma before each
   */
  static Map<String, String> of(String domain, String more, String... states) {
    return responses("\"health\":\"healthy\",\"problems\":[]", domain, more, states);
  }

  /** Works as {@link #of}, for a cluster with one problem. */
  static Map<String, String> withProblem(
      String health, String message, String more, String... states) {
    String fields =
        "\"health\":\"%s\",\"problems\":[{\"code\":\"x\",\"message\":\"%s\"}]"
            .formatted(health, message);
    return responses(fields, "", more, states);
  }

  private static Map<String, String> responses(
      String health, String domain, String more, String... states) {
    String leader = "";
    StringJoiner members = new StringJoiner(",", "{" + health + ",\"nodes\":[", "]}");
    for (int i = 0; i < states.length; i++) {
      String name = "m" + (i + 1) + domain;
      String fields = states[i].equals("unreachable") ? "" : more;
      members.add(
          """
          {"id":"%s","suffrage":"Voter","state":"%s","http_addr":"%s:8080","version":"9.8.7",
           "lag":0,"applied_index":123456789%s}
          """
              .formatted(name, states[i], name, fields));
      leader = states[i].equals("leader") ? name : leader;
    }
    return Map.of(
        "/cluster/nodes",
        members.toString(),
        "/cluster/leadership",
        """
        {"node_id":"%s","state":"follower","leader_id":"%s","term":7,"leadership_changes":2}
        """
            .formatted("m1" + domain, leader));
  }

  /** Returns the responses for a shard whose only member is silent. */
  static Map<String, String> withStoppedShard() {
    String shards =
        """
        {"shards":[{"id":0,"keys":1,"memory_bytes":9,"leader_id":"m1","nodes":["m1","m2"],
          "members":[],"missing_replicas":1,"requests_per_second":0},
         {"id":7,"prefix":"<b>a/","stage":"serving","keys":2,"memory_bytes":1024,"leader_id":"",
          "quota_bytes":2048,"nodes":["m1"],"members":["m2"],"missing_replicas":1,
          "requests_per_second":5}],
         "nodes":[{"id":"m1","zone":"east","answers":true,"replicas":1,"memory_bytes":9},
          {"id":"m2","zone":"","answers":false,"replicas":0,"memory_bytes":9}]}
        """;
    return Map.of("/cluster/shards", shards);
  }
}
