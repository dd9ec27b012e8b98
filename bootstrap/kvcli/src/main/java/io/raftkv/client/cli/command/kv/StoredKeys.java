package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.migrate.raftkv.RaftKvStore;
import io.raftkv.client.cli.transport.HttpReply;
import java.util.Base64;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Reads keys with their values and revisions, in the order of their bytes. */
final class StoredKeys {
  static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  /** The entries of a page beyond those that are asked for, since others may lie between. */
  private static final int SPARE_ENTRIES = 16;

  private final UndoCalls server;

  /** A key as it is now, with the revision of its last write. */
  record Stored(KeyState state, long revision) {
    ByteString key() {
      return state.key();
    }

    /** Returns whether the key holds a lock or waits for one. Only its client may change it. */
    boolean isLock() {
      return state.lease() != 0
          && key().endsWith(ByteString.copyFromUtf8("/" + Long.toString(state.lease(), 16)));
    }
  }

  StoredKeys(UndoCalls server) {
    this.server = server;
  }

  void forEach(ByteString prefix, Consumer<Stored> action) {
    String cursor = "";
    do {
      JsonNode page =
          get("limit=0&prefix=" + encoded(prefix) + "&cursor=" + cursor).orFail().json();
      page.path("entries").forEach(entry -> action.accept(stored(entry)));
      cursor = page.path("next_cursor").asText();
    } while (!cursor.isEmpty());
  }

  /**
   * Passes at least the keys with these names and in these folders to the action, as far as the
   * caller may read them. It skips the long stretches between them.
   */
  void forEach(
      NavigableSet<ByteString> names, NavigableSet<ByteString> folders, Consumer<Stored> action) {
    NavigableSet<ByteString> starts = new TreeSet<>(names);
    starts.addAll(folders);
    int limit = 2 * starts.size() + SPARE_ENTRIES;
    for (ByteString start = starts.pollFirst(); start != null; start = starts.pollFirst()) {
      HttpReply reply = get("limit=" + Math.min(1_000, limit) + "&start=" + encoded(start));
      if (reply.status() == 403) {
        return;
      }
      JsonNode page = reply.orFail().json();
      ByteString last = start;
      for (JsonNode entry : page.path("entries")) {
        Stored key = stored(entry);
        action.accept(key);
        last = key.key();
      }
      if (!page.path("has_more").asBoolean()) {
        return;
      }
      Set<ByteString> passed = starts.headSet(last, true);
      limit = 4 * passed.size() + SPARE_ENTRIES;
      passed.clear();
      if (folders.stream().anyMatch(last::startsWith)) {
        starts.add(last.concat(ByteString.copyFrom(new byte[1])));
      }
    }
  }

  private HttpReply get(String query) {
    return server.send("GET", "/keys?values=true&key_encoding=base64url&" + query, new byte[0]);
  }

  private static String encoded(ByteString key) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(key.toByteArray());
  }

  private static Stored stored(JsonNode entry) {
    return new Stored(RaftKvStore.state(entry), entry.path("mod_revision").asLong());
  }
}
