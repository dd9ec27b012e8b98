package io.raftkv.client.cli.migrate.raftkv;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.migrate.CopyTarget;
import io.raftkv.client.cli.migrate.KeyScan;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.migrate.LeaseSource;
import io.raftkv.client.cli.migrate.LiveSource;
import io.raftkv.client.cli.transport.CallErrors;
import io.raftkv.client.cli.transport.HttpReply;
import io.raftkv.client.cli.transport.HttpTransport;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A RaftKV store from which keys are copied, or to which they are copied, over HTTP. */
public final class RaftKvStore implements LiveSource, CopyTarget {
  private static final byte[] NOTHING = {};
  private static final int NOT_FOUND = 404;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int UNAVAILABLE = 503;
  private static final Duration RATE_PAUSE = Duration.ofMillis(250);

  /** The greatest number of keys in a batch. Other writes wait for a batch to be applied. */
  private static final int BATCH_KEYS = 500;

  /** The longest time to live of a lease in seconds, a year. */
  private static final long LEASE_SECONDS_MAX = 31_536_000;

  /** The index of the refused operation in an error message about a batch. */
  private static final Pattern OPERATION_INDEX = Pattern.compile("^operations\\[([0-9]{1,4})]: ");

  private final Supplier<HttpTransport> servers;
  private final HttpTransport server;
  private @Nullable ImportLimits limits;

  /** The exception for a server that has responded, but cannot serve now. */
  static final class Busy extends CliException {
    private static final long serialVersionUID = 1L;

    Busy(String text) {
      super(UNREACHABLE, text);
    }
  }

  /** Creates access to the servers that the supplier connects to. */
  public RaftKvStore(Supplier<HttpTransport> servers) {
    this.servers = servers;
    this.server = servers.get();
  }

  @Override
  public String name() {
    return "RaftKV";
  }

  /** Returns the longest time to wait for a response. */
  public Duration timeout() {
    return server.timeout();
  }

  @Override
  public LeaseSource leases() {
    return another();
  }

  @Override
  public RaftKvStore another() {
    return new RaftKvStore(servers);
  }

  /** Returns the limits of the server, as it reported them at the first call. */
  public ImportLimits limits() {
    if (limits == null) {
      limits = ImportLimits.of(this);
    }
    return limits;
  }

  /** Returns a key from the JSON of a list or a watch. */
  public static KeyState state(JsonNode json) {
    ByteString key = bytes(json, "key", "key_base64");
    if (!json.has("value") && !json.has("value_base64")) {
      return KeyState.absent(key);
    }
    JsonNode lease = json.path("lease");
    JsonNode seconds = json.path("ttl_seconds");
    return new KeyState(
        key,
        bytes(json, "value", "value_base64"),
        lease.isTextual() ? HexFormat.fromHexDigitsToLong(lease.asText()) : 0,
        seconds.isNumber() ? 1000 * Math.max(1, seconds.asLong()) : 0);
  }

  private static ByteString bytes(JsonNode json, String textName, String base64Name) {
    JsonNode base64 = json.path(base64Name);
    return base64.isTextual()
        ? ByteString.copyFrom(Base64.getDecoder().decode(base64.asText()))
        : ByteString.copyFromUtf8(json.path(textName).asText());
  }

  /** Sends a request. While the rate limit refuses it, tries again until the timeout. */
  HttpReply call(String method, String target, byte[] body) {
    long deadline = System.nanoTime() + timeout().toNanos();
    HttpReply reply = server.call(method, target, body);
    while (reply.status() == TOO_MANY_REQUESTS
        && reply.json().path("code").asText().equals("rate_limited")
        && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(RATE_PAUSE.toNanos());
      reply = server.call(method, target, body);
    }
    if (reply.status() == UNAVAILABLE || reply.status() == TOO_MANY_REQUESTS) {
      throw new Busy(CallErrors.message(reply.json().path("error").asText()));
    }
    return reply;
  }

  private JsonNode read(String target) {
    return call("GET", target, NOTHING).orFail().json();
  }

  @Override
  public KeyScan scan(String prefix, long revision) {
    return new RaftKvKeys(this, prefix, revision);
  }

  @Override
  public long revision(String prefix) {
    return read("/keys?limit=1&prefix=" + HttpTransport.escaped(prefix)).path("revision").asLong();
  }

  @Override
  public boolean has(ByteString key) {
    String name =
        key.isValidUtf8()
            ? HttpTransport.escaped(key.toStringUtf8())
            : Base64.getUrlEncoder().encodeToString(key.toByteArray()) + "?key_encoding=base64url";
    HttpReply reply = call("HEAD", "/keys/" + name, NOTHING);
    return reply.status() != NOT_FOUND && reply.orFail().status() > 0;
  }

  @Override
  public RaftKvChanges follow(String prefix, long revision, Consumer<Object> events) {
    var _ = revision(prefix); // fails if no server can be reached
    return new RaftKvChanges(servers.get(), prefix, revision, events);
  }

  @Override
  public long timeToLive(long lease) {
    HttpReply reply = call("GET", path(lease) + "?keys=0", NOTHING);
    return reply.status() == NOT_FOUND ? 0 : reply.orFail().json().path("ttl_seconds").asLong();
  }

  private static String path(long lease) {
    return "/leases/" + HexFormat.of().toHexDigits(lease);
  }

  @Override
  public Set<Long> living(Collection<Long> leases) {
    Set<Long> living = allLeases();
    living.retainAll(leases);
    return living;
  }

  @Override
  public Set<Long> leasesWithoutKeys(Set<Long> except) {
    Set<Long> leases = allLeases();
    leases.removeAll(except);
    leases.removeIf(
        lease -> !call("GET", path(lease) + "?keys=1", NOTHING).json().path("keys").isEmpty());
    return leases;
  }

  private Set<Long> allLeases() {
    Set<Long> living = new HashSet<>();
    String cursor = "";
    do {
      JsonNode page = read("/leases?limit=0&cursor=" + cursor);
      page.path("leases")
          .forEach(each -> living.add(HexFormat.fromHexDigitsToLong(each.path("id").asText())));
      cursor = page.path("next_cursor").asText();
    } while (!cursor.isEmpty());
    return living;
  }

  /**
   * Bumps the revision if the store is empty. In a store with keys, the bump would end all watches.
   */
  @Override
  public @Nullable String prepare(String prefix, long revision) {
    JsonNode wanted = read("/keys?limit=1&prefix=" + HttpTransport.escaped(prefix));
    HttpReply any = prefix.isEmpty() ? null : call("GET", "/keys?limit=1", NOTHING);
    JsonNode found = any == null || any.status() != 200 ? wanted : any.json();
    String why = "it has keys already";
    if (found.path("count").asInt() == 0) {
      HttpReply bumped =
          call("POST", "/admin/revision", PlainJson.of(PlainJson.fields("above", revision)));
      if (bumped.status() == 200) {
        return null;
      }
      why = bumped.json().path("error").asText();
    }
    return found.path("revision").asLong() > revision
        ? null
        : "RaftKV's revisions stay below those of the source, because "
            + why
            + ". Programs that remember a revision must read their keys again";
  }

  @Override
  public int keysAtOnce() {
    return BATCH_KEYS;
  }

  @Override
  public boolean write(List<KeyState> keys) {
    return WriteRequests.of(keys, limits()).stream().allMatch(this::send);
  }

  private boolean send(WriteRequests.Request request) {
    HttpReply reply = call(request.method(), request.target(), request.body().toByteArray());
    if (reply.status() < 300) {
      return true;
    }
    JsonNode json = reply.json();
    if (json.path("code").asText().equals("lease_not_found")) {
      return false;
    }
    CliException error = reply.error();
    List<KeyState> keys = request.keys();
    Matcher index = OPERATION_INDEX.matcher(error.text());
    boolean hasIndex = index.find();
    String key = keys.get(hasIndex ? Integer.parseInt(index.group(1)) : 0).name();
    String what = hasIndex || keys.size() == 1 ? "the key " : "the batch that begins with the key ";
    throw new CliException(
        error.exitCode(), what + key + " was refused: " + index.replaceFirst(""));
  }

  @Override
  public void grant(long lease, long seconds) {
    var fields =
        PlainJson.fields(
            "id",
            HexFormat.of().toHexDigits(lease),
            "ttl",
            Math.min(seconds, LEASE_SECONDS_MAX) + "s");
    for (int attempt = 0; attempt < 2; attempt++) { // a lease that exists may end at any time
      HttpReply reply = call("POST", "/leases", PlainJson.of(fields));
      if (!reply.json().path("code").asText().equals("lease_exists")) {
        var _ = reply.orFail();
        return;
      }
      if (timeToLive(lease) > 0) {
        return;
      }
    }
    throw new CliException(
        CliException.REFUSED,
        "the lease %016x belongs to another user of RaftKV; let it end, or import as an admin if the keys need no root"
            .formatted(lease));
  }

  @Override
  public Set<Long> renew(Collection<Long> leases) {
    Set<Long> ended = new HashSet<>();
    for (long lease : leases) {
      HttpReply reply = call("POST", path(lease) + "/renew", NOTHING);
      if (reply.status() == NOT_FOUND) {
        ended.add(lease);
      } else {
        var _ = reply.orFail();
      }
    }
    return ended;
  }

  @Override
  public void revoke(long lease) {
    HttpReply reply = call("DELETE", path(lease), NOTHING);
    if (reply.status() != NOT_FOUND) {
      var _ = reply.orFail();
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
