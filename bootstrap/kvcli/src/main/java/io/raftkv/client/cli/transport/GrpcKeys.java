package io.raftkv.client.cli.transport;

import io.raftkv.client.BlockingKv;
import io.raftkv.client.ByteSequence;
import io.raftkv.client.Conditional;
import io.raftkv.client.Consistency;
import io.raftkv.client.DeletedRange;
import io.raftkv.client.Entry;
import io.raftkv.client.KeyRange;
import io.raftkv.client.Precondition;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.RangeQuery;
import io.raftkv.client.ReadOptions;
import io.raftkv.client.Written;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Access to keys over gRPC. */
public final class GrpcKeys implements KvTransport {
  private static final int PAGE = 1_000;

  private final RaftKvClient client;
  private final GrpcErrors errors;
  private final KeyEncoding encoding;
  private @Nullable Instant at;
  private CommandChange change = CommandChange.NONE;

  /** Creates access through a client, which {@link #close} closes as well. */
  public GrpcKeys(RaftKvClient client, GrpcErrors errors, KeyEncoding encoding) {
    this.client = client;
    this.errors = errors;
    this.encoding = encoding;
  }

  private <T> T call(Supplier<T> call) {
    try {
      return call.get();
    } catch (RaftKvException error) {
      throw errors.of(error);
    }
  }

  private Entry entry(String key) {
    return call(() -> client.get(encoding.parse(key))).orElseThrow(GrpcKeys::notFound);
  }

  private static CliException notFound() {
    return new CliException(CliException.REFUSED, "key not found");
  }

  @Override
  public KvTransport writing(CommandChange next) {
    change = next;
    return this;
  }

  private BlockingKv writer() {
    return change.begin(client);
  }

  @Override
  public void readAt(Instant time) {
    at = time;
  }

  @Override
  public @Nullable Found get(String key, boolean stale, long revision) {
    ReadOptions current = reading(stale);
    ReadOptions options = revision > 0 ? current.atRevision(revision) : current;
    return call(() -> client.get(encoding.parse(key), options)).map(GrpcKeys::found).orElse(null);
  }

  private static Found found(Entry entry) {
    return new Found(entry.value(), entry.version(), entry.modRevision());
  }

  private ReadOptions reading(boolean stale) {
    ReadOptions options = at == null ? ReadOptions.DEFAULT : ReadOptions.DEFAULT.atTime(at);
    return stale ? options.consistency(Consistency.STALE) : options;
  }

  @Override
  public void put(String key, byte[] value, @Nullable String ttl, @Nullable String lease) {
    if (lease != null && (ttl != null || !lease.matches("0*[0-9a-fA-F]{1,16}"))) {
      throw new CliException(
          CliException.USAGE,
          "over gRPC, --lease is the id from kvcli lease grant, and does not go with --ttl");
    }
    ByteSequence name = encoding.parse(key);
    ByteSequence bytes = ByteSequence.of(value);
    if (lease != null) {
      var _ = call(() -> writer().put(name, bytes, Long.parseUnsignedLong(lease, 16)));
      return;
    }
    var _ =
        call(
            () ->
                ttl == null ? writer().put(name, bytes) : writer().put(name, bytes, duration(ttl)));
  }

  private static Duration duration(String text) {
    return GoDuration.parse(text)
        .orElseThrow(() -> new IllegalArgumentException("an unchecked duration: " + text));
  }

  @Override
  public void delete(String key) {
    var _ = call(() -> writer().delete(encoding.parse(key)));
  }

  @Override
  public boolean deleteExisting(String key) {
    return call(() -> writer().deleteIf(encoding.parse(key), Precondition.exists()))
        instanceof Conditional.Applied;
  }

  @Override
  public DeletedRange deletePrefix(String prefix) {
    return call(
        () ->
            prefix.isEmpty()
                ? writer().deleteAll()
                : writer().deletePrefix(encoding.parse(prefix)));
  }

  @Override
  public Listing list(String prefix, int limit, boolean stale, boolean values) {
    int page = limit <= 0 ? PAGE : Math.min(limit, PAGE);
    RangeQuery all =
        RangeQuery.of(KeyRange.prefix(encoding.parse(prefix)))
            .pageSize(page)
            .reading(reading(stale));
    RangeQuery query = values ? all : all.keysOnly();
    return call(
        () -> {
          List<String> keys = new ArrayList<>();
          List<Found> found = new ArrayList<>();
          Iterator<Entry> entries = client.iterate(query);
          while ((limit <= 0 || keys.size() < limit) && entries.hasNext()) {
            Entry entry = entries.next();
            keys.add(encoding.format(entry.key()));
            if (values) {
              found.add(found(entry));
            }
          }
          return new Listing(keys, found, List.of(), entries.hasNext());
        });
  }

  @Override
  public long compareAndSwap(String key, long expected, String value) {
    if (expected < 0) {
      throw new CliException(CliException.USAGE, "VERSION is 0 or more, not " + expected);
    }
    Precondition condition = expected == 0 ? Precondition.absent() : Precondition.version(expected);
    return switch (call(
        () -> writer().putIf(encoding.parse(key), ByteSequence.utf8(value), condition))) {
      case Conditional.Applied<Written>(Written written) -> written.version();
      case Conditional.NotMet<Written>(long current, long _) -> throw KvTransport.mismatch(current);
    };
  }

  @Override
  public TimeLeft timeToLive(String key) {
    return entry(key)
        .timeToLive()
        .map(left -> timeLeft(key, left, "ttl_seconds", left.toSeconds()))
        .orElseGet(() -> withoutExpiry(key, "no expiration set"));
  }

  @Override
  public TimeLeft setTimeToLive(String key, String ttl) {
    Duration wanted = duration(ttl);
    boolean found =
        call(() ->
                wanted.isZero()
                    ? writer().removeTimeToLive(encoding.parse(key))
                    : writer().setTimeToLive(encoding.parse(key), wanted))
            .isPresent();
    if (!found) {
      throw notFound();
    }
    return wanted.isZero()
        ? withoutExpiry(key, "TTL removed successfully")
        : timeLeft(key, wanted, "message", "TTL updated successfully");
  }

  private static TimeLeft timeLeft(String key, Duration left, String name, Object value) {
    String text = GoDuration.format(left.truncatedTo(ChronoUnit.MILLIS));
    return new TimeLeft(PlainJson.fields("key", key, "ttl", text, name, value), text);
  }

  private static TimeLeft withoutExpiry(String key, String message) {
    return new TimeLeft(PlainJson.fields("key", key, "ttl", null, "message", message), null);
  }

  @Override
  public void close() {
    client.close();
  }
}
