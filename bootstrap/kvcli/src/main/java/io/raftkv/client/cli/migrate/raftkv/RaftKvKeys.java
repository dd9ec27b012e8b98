package io.raftkv.client.cli.migrate.raftkv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.migrate.KeyScan;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.transport.HttpTransport;
import java.util.Iterator;
import java.util.NoSuchElementException;

/** A paged scan of RaftKV's keys with a prefix, at one revision and in the order of their bytes. */
final class RaftKvKeys implements KeyScan {
  /** Stands for no revision: each page is current, so that writes meanwhile cannot end the scan. */
  static final long LATEST = -1;

  private static final byte[] NOTHING = {};

  private final RaftKvStore store;
  private final String prefix;
  private final long revision;
  private final long total;
  private final boolean isLatest;
  private Iterator<JsonNode> entries;
  private String cursor;

  /**
   * Reads the first page.
   *
   * @param revision the revision to read; 0 for the current one, or {@link #LATEST}
   */
  RaftKvKeys(RaftKvStore store, String prefix, long revision) {
    this.store = store;
    this.prefix = prefix;
    this.isLatest = revision == LATEST;
    JsonNode page = page("&count=true", revision);
    this.revision = page.path("revision").asLong();
    this.total = page.path("total").asLong();
    this.entries = page.path("entries").iterator();
    this.cursor = page.path("next_cursor").asText();
  }

  private JsonNode page(String more, long at) {
    String target =
        "/keys?limit=0&values=true&prefix="
            + HttpTransport.escaped(prefix)
            + more
            + (at > 0 ? "&revision=" + at : "");
    return store.call("GET", target, NOTHING).orFail().json();
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public long total() {
    return total;
  }

  @Override
  public boolean hasNext() {
    while (!entries.hasNext() && !cursor.isEmpty()) {
      JsonNode page = page("&cursor=" + cursor, isLatest ? 0 : revision);
      entries = page.path("entries").iterator();
      cursor = page.path("next_cursor").asText();
    }
    return entries.hasNext();
  }

  @Override
  public KeyState next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return RaftKvStore.state(entries.next());
  }
}
