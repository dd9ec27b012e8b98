package io.raftkv.member.spring;

import io.raftkv.member.MemberBuilder;
import io.raftkv.member.RaftKvMember;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The settings of the member.
 *
 * @param enabled Whether this instance is a member. If not, it is a client of raftkv.endpoints.
 * @param name Name of this instance in the cluster.
 * @param directory Directory for the member's data, which must outlast the process.
 * @param members Voters of the cluster, each as name=host:port.
 * @param address Address of this instance for its peers, if it is not among the members. It then
 *     joins as a learner.
 * @param memory Part of the heap that the member may use: 64MB by default, and at least.
 * @param settings Further settings of the server by their names, such as raft.cluster_token.
 * @param temporary Whether the member is one for tests, alone and with data that end with it. Its
 *     name, directory, members and address are then ignored.
 */
@ConfigurationProperties("raftkv.member")
public record MemberProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue("") String name,
    @DefaultValue("") String directory,
    @DefaultValue List<String> members,
    @DefaultValue("") String address,
    @Nullable DataSize memory,
    @DefaultValue Map<String, String> settings,
    @DefaultValue("false") boolean temporary) {

  private MemberBuilder lasting() {
    if (name.isEmpty() || directory.isEmpty() || members.isEmpty()) {
      throw new IllegalArgumentException(
          "a member needs raftkv.member.name, raftkv.member.directory and raftkv.member.members;"
              + " with raftkv.member.enabled=false this instance is a client of raftkv.endpoints");
    }
    MemberBuilder builder =
        RaftKvMember.builder(name, Path.of(directory)).members(String.join(",", members));
    if (!address.isEmpty()) {
      builder.address(address);
    }
    return builder;
  }

  /** Returns a builder with these settings, for a bean of your own that needs further ones. */
  public MemberBuilder builder() {
    MemberBuilder builder = temporary ? RaftKvMember.temporary() : lasting();
    if (memory != null) {
      builder.memory(memory.toBytes());
    }
    // Spring lists the sources that take precedence first.
    Map<String, String> byName = new LinkedHashMap<>();
    settings.forEach((key, value) -> byName.putIfAbsent(settingOf(key), value));
    byName.forEach(builder::setting);
    return builder;
  }

  /** Spring makes a dot of each underscore in a variable, but a setting's name has only one dot. */
  private static String settingOf(String key) {
    int name = key.indexOf('.') + 1;
    return key.substring(0, name) + key.substring(name).replaceAll("[.-]", "_");
  }

  /** Returns the name, and no secret. */
  @Override
  public String toString() {
    return "the RaftKV member " + name;
  }
}
