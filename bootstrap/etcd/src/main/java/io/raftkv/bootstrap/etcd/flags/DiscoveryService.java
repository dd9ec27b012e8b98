package io.raftkv.bootstrap.etcd.flags;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.application.api.admin.Registration;
import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.http.NodeRequest;
import io.raftkv.bootstrap.problem.IoReason;
import io.raftkv.bootstrap.tls.DiscoveryTls;
import io.raftkv.trust.PemText;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSocketFactory;
import org.apache.logging.log4j.LogManager;
import org.jspecify.annotations.Nullable;

/**
 * Another etcd or RaftKV, at which the first members of a cluster register. It is called through
 * its JSON gateway. For one thread.
 */
final class DiscoveryService {
  static final String ENDPOINTS = "discovery-endpoints";
  static final String TOKEN = "discovery-token";

  private static final String CAS = "discovery-cacert";
  private static final String CERTIFICATE = "discovery-cert";
  private static final String KEY = "discovery-key";
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final EtcdFlags flags;
  private final List<URI> endpoints = new ArrayList<>(); // the first is in use
  private final String prefix;
  private final String user;
  private final String password;
  private final boolean trustsAll;
  private final Duration dialTimeout;
  private final Duration requestTimeout;
  private @Nullable SSLSocketFactory tls;
  private String login = "";
  private final Set<String> logged = new HashSet<>();

  /** Checks the flags. Reads no file, and calls nobody. */
  DiscoveryService(EtcdFlags flags) throws ConfigException {
    this.flags = flags;
    prefix = ("/_etcd/registry/" + flags.text(TOKEN, "") + "/").replaceAll("/+", "/");
    String[] credentials =
        flags.text("discovery-user", "").split(":", flags.has("discovery-password") ? 1 : 2);
    user = credentials[0];
    password = flags.text("discovery-password", credentials.length > 1 ? credentials[1] : "");
    dialTimeout = timeout(flags.duration("discovery-dial-timeout"), 2);
    requestTimeout = timeout(flags.duration("discovery-request-timeout"), 5);
    trustsAll = flags.isOn("discovery-insecure-skip-tls-verify");
    boolean hasFiles =
        !(flags.text(CAS, "") + flags.text(CERTIFICATE, "") + flags.text(KEY, "")).isEmpty();
    String plain = "discovery-insecure-transport";
    boolean hasTls = (flags.has(plain) && !flags.isOn(plain)) || hasFiles || trustsAll;
    for (String endpoint : flags.text(ENDPOINTS, "").split(",", -1)) {
      String url =
          (endpoint.contains("://") ? "" : hasTls ? "https://" : "http://")
              + endpoint.strip().replaceFirst("/$", "");
      if (!Registration.areValid(List.of(url))) {
        throw flags.error(ENDPOINTS, "each must be HOST:PORT, perhaps after http:// or https://");
      }
      endpoints.add(URI.create(url));
    }
  }

  private static Duration timeout(Duration given, int usualSeconds) {
    return given.isPositive()
        ? Duration.ofMillis(Math.clamp(given.toMillis(), 1, Integer.MAX_VALUE))
        : Duration.ofSeconds(usualSeconds);
  }

  /**
   * Registers this member, and waits for the others without a time limit. May be repeated.
   *
   * @return the members in the form of {@code --initial-cluster}
   */
  String join(String name, List<String> peerUrls) throws ConfigException {
    try {
      tls = DiscoveryTls.sockets(pem(CAS), pem(CERTIFICATE), pem(KEY), trustsAll);
    } catch (TlsException error) {
      throw new ConfigException(String.valueOf(error.getMessage()));
    }
    int size = size();
    String own = peerUrls.stream().map(url -> name + "=" + url).collect(Collectors.joining(","));
    long id =
        UUID.nameUUIDFromBytes(String.join(",", peerUrls).getBytes(StandardCharsets.UTF_8))
            .getMostSignificantBits();
    List<String> members = members(size);
    if (members.size() < size) {
      var _ = call("kv/put", request("members/" + Long.toHexString(id)).put("value", encoded(own)));
      members = members(size);
    }
    while (members.size() < size) {
      pause(members.size() + " of " + size + " members have registered");
      members = members(size);
    }
    if (!members.contains(own)) {
      throw flags.error(
          TOKEN, "the cluster is full; use a new token, or add this member by etcdctl member add");
    }
    if (members.stream().map(member -> member.split("=", 2)[0]).distinct().count() < size) {
      throw flags.error(TOKEN, "two members have registered with one name; use a new token");
    }
    return String.join(",", members);
  }

  private @Nullable PemText pem(String flag) throws ConfigException {
    String file = flags.peek(flag);
    try {
      return file.isEmpty()
          ? null
          : new PemText("--" + flag, file, Files.readAllBytes(Path.of(file)));
    } catch (IOException e) {
      throw flags.error(flag, IoReason.of(e));
    }
  }

  private int size() throws ConfigException {
    String size = String.join("", values(request("_config/size")));
    if (!size.matches("[1-9]\\d{0,3}")) {
      throw flags.error(
          TOKEN, "put the number of members into the service's key " + prefix + "_config/size");
    }
    return Integer.parseInt(size);
  }

  /** Returns the members that have registered first. */
  private List<String> members(int size) throws ConfigException {
    ObjectNode all =
        request("members/")
            .put("range_end", encoded(prefix + "members0"))
            .put("sort_target", "CREATE")
            .put("sort_order", "ASCEND");
    return values(all).stream().filter(member -> member.contains("=")).limit(size).toList();
  }

  private List<String> values(ObjectNode range) throws ConfigException {
    try {
      return call("kv/range", range)
          .path("kvs")
          .valueStream()
          .map(entry -> Base64.getDecoder().decode(entry.path("value").asText()))
          .map(value -> new String(value, StandardCharsets.UTF_8).strip())
          .toList();
    } catch (IllegalArgumentException notBase64) {
      throw flags.error(ENDPOINTS, endpoints.getFirst() + " does not answer as etcd does");
    }
  }

  private ObjectNode request(String key) {
    return JsonNodeFactory.instance.objectNode().put("key", encoded(prefix + key));
  }

  private static String encoded(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Calls the endpoints in turn, until one responds or refuses the request for good. */
  private JsonNode call(String method, ObjectNode request) throws ConfigException {
    while (true) {
      try {
        if (login.isEmpty() && !user.isEmpty()) {
          ObjectNode credentials =
              JsonNodeFactory.instance.objectNode().put("name", user).put("password", password);
          login = post("auth/authenticate", credentials).path("token").asText();
        }
        return post(method, request);
      } catch (IOException e) {
        pause(endpoints.getFirst() + " failed: " + e.getMessage());
        Collections.rotate(endpoints, -1);
        login = "";
      }
    }
  }

  private JsonNode post(String method, ObjectNode request) throws IOException, ConfigException {
    record Response(int status, JsonNode body) {}
    Response response =
        new NodeRequest(
                URI.create(endpoints.getFirst() + "/v3/" + method),
                tls,
                dialTimeout,
                requestTimeout)
            .header("Authorization", login)
            .post(request)
            .send(given -> new Response(given.status(), given.fields("kvs", "token", "message")));
    int status = response.status();
    JsonNode message = response.body().path("message");
    if (status == 200 || message.asText().endsWith("authentication is not enabled")) {
      return response.body();
    }
    String reason = "status " + status + " " + message;
    if (status >= 500 || status == 429 || (status == 401 && !login.isEmpty())) {
      throw new IOException(reason);
    }
    throw flags.error(
        ENDPOINTS, "the JSON gateway of " + endpoints.getFirst() + " responds with " + reason);
  }

  private void pause(String reason) {
    if (logged.add(reason)) {
      LogManager.getLogger(DiscoveryService.class).warn("the discovery waits: {}", reason);
    }
    LockSupport.parkNanos(PAUSE.toNanos());
  }
}
