package io.raftkv.client.cli.transport;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.ByteSequence;
import io.raftkv.client.Entry;
import io.raftkv.client.KeyRange;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.WatchCursor;
import io.raftkv.client.WatchEvent;
import io.raftkv.client.WatchQuery;
import io.raftkv.client.WatchSignal;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.time.GoDuration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** A feed of changes over gRPC, with the same events as over HTTP. */
public final class GrpcChanges implements ChangeFeed {
  private static final String EVENT = "watch";
  private static final Duration WAIT_MAX = Duration.ofHours(1); // then the loop waits again

  private final RaftKvClient client;
  private final GrpcErrors errors;
  private final Duration beginTimeout;

  /**
   * Creates a feed over {@code client}, which {@link #close} closes as well.
   *
   * @param beginTimeout the longest time to wait for the watch to begin
   */
  public GrpcChanges(RaftKvClient client, GrpcErrors errors, Duration beginTimeout) {
    this.client = client;
    this.errors = errors;
    this.beginTimeout = beginTimeout;
  }

  @Override
  public void read(Wanted wanted, SseWatch.Reader reader) throws InterruptedException {
    try (WatchCursor watch = client.watch(query(wanted))) {
      Optional<WatchSignal> signal = watch.next(beginTimeout); // the client itself never gives up
      if (signal.isEmpty()) {
        throw errors.unreachable();
      }
      // If the watch has ended, next() throws the reason.
      while (signal.isEmpty() || passOn(signal.get(), reader)) {
        signal = watch.next(WAIT_MAX);
      }
    } catch (RaftKvException error) {
      if (error.code().equals("compacted")) {
        throw ChangeFeed.compacted(
            error.getMessage(),
            Long.parseLong(error.details().getOrDefault("oldest_revision", "0")));
      }
      throw errors.of(error);
    }
  }

  private static WatchQuery query(Wanted wanted) {
    WatchQuery query =
        WatchQuery.of(KeyRange.prefix(wanted.encoding().parse(wanted.prefix())))
            .types(types(wanted.operations()));
    if (wanted.startRevision() > 0) {
      query = query.from(wanted.startRevision());
    }
    return wanted.initial() ? query.withInitial() : query;
  }

  private static WatchEvent.Type[] types(String operations) {
    List<WatchEvent.Type> types = new ArrayList<>();
    if (!operations.isEmpty()) {
      for (String word : operations.split(",", -1)) {
        types.add(type(word));
      }
    }
    return types.toArray(WatchEvent.Type[]::new);
  }

  private static WatchEvent.Type type(String word) {
    for (WatchEvent.Type type : WatchEvent.Type.values()) {
      if (word(type).equals(word)) {
        return type;
      }
    }
    throw new CliException(
        CliException.REFUSED, "operations is a list, by commas, of put, delete, expire, ttl");
  }

  private static String word(WatchEvent.Type type) {
    return type.name().toLowerCase(Locale.ROOT);
  }

  /** Passes the events of a signal to the reader. Returns false if the reader wants no more. */
  private static boolean passOn(WatchSignal signal, SseWatch.Reader reader) {
    switch (signal) {
      case WatchSignal.Initial initial -> {
        JsonNode position = JsonText.MAPPER.valueToTree(Map.of("revision", initial.revision()));
        if (initial.first() && !reader.take("open", position)) {
          return false;
        }
        for (Entry entry : initial.entries()) {
          if (!passOn(reader, entryFields(WatchEvent.Type.PUT, entry))) {
            return false;
          }
        }
        return !initial.last() || reader.take("progress", position);
      }
      case WatchSignal.Changes changes -> {
        for (WatchEvent event : changes.events()) {
          Map<String, Object> fields =
              event
                  .entry()
                  .map(entry -> entryFields(event.type(), entry))
                  .orElseGet(() -> removalFields(event));
          fields.put("raft_index", changes.index());
          fields.put("raft_term", changes.term());
          fields.put("timestamp", changes.proposedAt().getEpochSecond());
          if (!passOn(reader, fields)) {
            return false;
          }
        }
      }
      case WatchSignal.Opened _, WatchSignal.Progress _, WatchSignal.Compacted _ -> {
        // the reader prints nothing for these signals
      }
    }
    return true;
  }

  private static boolean passOn(SseWatch.Reader reader, Map<String, ?> fields) {
    return reader.take(EVENT, JsonText.MAPPER.valueToTree(fields));
  }

  private static Map<String, Object> keyFields(ByteSequence key) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("key", key.utf8());
    if (TerminalText.utf8(key.toByteArray()) == null) {
      fields.put("key_base64", KeyEncoding.BASE64.format(key));
    }
    return fields;
  }

  private static Map<String, Object> entryFields(WatchEvent.Type type, Entry entry) {
    Map<String, Object> fields = keyFields(entry.key());
    byte[] value = entry.value().toByteArray();
    String text = TerminalText.utf8(value);
    if (text == null) {
      fields.put("value_base64", Base64.getEncoder().encodeToString(value));
    } else {
      fields.put("value", text);
    }
    fields.put("operation", word(type));
    fields.put("version", entry.version());
    fields.put("revision", entry.modRevision());
    entry
        .timeToLive()
        .ifPresent(
            left -> {
              fields.put("ttl", GoDuration.format(left.truncatedTo(ChronoUnit.MILLIS)));
              fields.put("ttl_seconds", left.toSeconds());
            });
    return fields;
  }

  private static Map<String, Object> removalFields(WatchEvent event) {
    Map<String, Object> fields = keyFields(event.key());
    fields.put("operation", word(event.type()));
    fields.put("version", 0);
    fields.put("revision", event.revision());
    return fields;
  }

  @Override
  public void close() {
    client.close();
  }
}
