package io.raftkv.member;

import io.raftkv.client.RaftKvClientBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The description of a {@link RaftKvMember}. Not thread-safe. */
public final class MemberBuilder {
  private final String name;
  private final @Nullable Path directory; // null for a temporary one
  private final Map<String, String> voters = new LinkedHashMap<>();
  private final Map<String, String> given = new LinkedHashMap<>();
  private Consumer<RaftKvClientBuilder> clientSetUp = _ -> {};
  private @Nullable String address;

  MemberBuilder(String name, @Nullable Path directory) {
    this.name = Objects.requireNonNull(name, "name");
    this.directory = directory;
  }

  /**
   * Sets the voters of the cluster, the same on all instances. The cluster follows a changed list
   * once a majority of its voters has started with that list.
   *
   * @param list {@code name=host:port} for each, with commas between. The peers' port is meant. The
   *     only voter may have the port 0, which stands for a free one
   * @throws IllegalArgumentException if the list has another form
   */
  public MemberBuilder members(String list) {
    voters.clear();
    for (String member : list.split(",", -1)) {
      String[] parts = member.split("=", -1);
      if (parts.length != 2 || voters.put(parts[0].strip(), parts[1].strip()) != null) {
        throw new IllegalArgumentException(
            "members: give each once, as in a=10.0.0.1:7000,b=10.0.0.2:7000, and not: " + list);
      }
    }
    return this;
  }

  /**
   * Sets the {@code host:port} at which the peers reach this instance. It is needed only if the
   * instance is not among the {@link #members}. Such an instance joins as a learner.
   */
  public MemberBuilder address(String hostAndPort) {
    address = hostAndPort;
    return this;
  }

  /**
   * Sets the secret that all instances share: the output of {@code openssl rand -base64 32}. With
   * it, the members authenticate each other and encrypt their links. A member beyond loopback needs
   * a token or certificates.
   *
   * @param token one token; while it is replaced, two with a comma between
   * @throws IllegalArgumentException if the token is null or empty, as an unset variable is
   */
  public MemberBuilder clusterToken(@Nullable String token) {
    if (token == null || token.isBlank()) {
      throw new IllegalArgumentException(
          "clusterToken: there is none; give all instances the same output of openssl rand -base64 32");
    }
    return setting("raft.cluster_token", token);
  }

  /** Sets the part of the heap that the member may use: 64 MiB by default, and at least. */
  public MemberBuilder memory(long bytes) {
    if (bytes <= 0) {
      throw new IllegalArgumentException("memory: it is at least 64 MiB, not " + bytes + " bytes");
    }
    return setting("performance.memory_budget", Long.toString(bytes));
  }

  /**
   * Gives the member a setting of the server, such as {@code tls.enabled}. An address in {@code
   * server.http_addr} or {@code server.grpc_addr} also opens that port. Variables of the
   * environment have no effect.
   */
  public MemberBuilder setting(String setting, String value) {
    if (!setting.matches("\\w+\\.[\\w.-]+")) {
      throw new IllegalArgumentException(
          "the name of a setting looks like storage.quota_bytes, without dashes in front and"
              + " without its value");
    }
    given.put(setting.replace('-', '_'), Objects.requireNonNull(value, setting));
    return this;
  }

  /** Sets up {@link RaftKvMember#client}, for example with its credentials. */
  public MemberBuilder client(Consumer<RaftKvClientBuilder> setUp) {
    clientSetUp = Objects.requireNonNull(setUp, "setUp");
    return this;
  }

  /**
   * Starts the member. Blocks until it has read its data, but does not wait for other members. A
   * failed start leaves nothing open.
   *
   * @throws IllegalArgumentException if a setting is unknown or invalid
   * @throws IllegalStateException if the member cannot start, for example without its port
   */
  public RaftKvMember start() {

    for (Map.Entry<String, String> setting : given.entrySet()) {
      if (setting.getValue().matches("(?s)s3://.*|(.*,\\s*)?aws-kms:.*")
          && !RaftKvMember.server().hasAws()) {
        throw new IllegalArgumentException(
            setting.getKey() + " needs the libraries of AWS; add the artifact raftkv-member-aws");
      }
    }
    MemberDirectory claimed = MemberDirectory.claim(directory);
    boolean hasStarted = false;
    try {
      RaftKvMember member = RaftKvMember.start(name, flags(claimed.path()), clientSetUp, claimed);
      hasStarted = true;
      return member;
    } finally {
      if (!hasStarted) {
        claimed.release();
      }
    }
  }

  /** Returns the address with a free port in place of 0. */
  private static String withPort(String address) {
    String host = address.substring(0, address.length() - ":0".length());
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName(host))) {
      return host + ":" + free.getLocalPort();
    } catch (IOException e) {
      throw new IllegalStateException(
          "members: no port is free at " + host + ": " + e.getMessage(), e);
    }
  }

  List<String> flags(Path data) {
    Map<String, String> voters = new LinkedHashMap<>(this.voters);
    if (voters.size() == 1) {
      voters.computeIfPresent(name, (_, at) -> at.endsWith(":0") ? withPort(at) : at);
    }
    if (voters.isEmpty()) {
      throw new IllegalArgumentException(
          "members: there are none; give name=host:port for each voter, with commas between");
    }
    String own = address == null ? voters.get(name) : address;
    if (own == null) {
      throw new IllegalArgumentException(
          "members: "
              + name
              + " is not among "
              + voters.keySet()
              + "; a learner needs its address");
    }
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("raft.enabled", "true");
    settings.put("raft.node_id", name);
    settings.put("raft.raft_addr", own);
    settings.put(
        "raft.initial_cluster",
        voters.entrySet().stream().map(Object::toString).collect(Collectors.joining(",")));

    settings.put("raft.learner", Boolean.toString(!voters.containsKey(name)));
    settings.put("raft.follow_list", "true");
    settings.put("storage.data_dir", data.toString());
    settings.put("server.enable_http", Boolean.toString(given.containsKey("server.http_addr")));
    settings.put("server.enable_grpc", Boolean.toString(given.containsKey("server.grpc_addr")));
    settings.put("performance.memory_budget", "64MiB");
    settings.putAll(given);
    return settings.entrySet().stream()
        .map(setting -> "--" + setting.getKey() + "=" + setting.getValue())
        .toList();
  }
}
