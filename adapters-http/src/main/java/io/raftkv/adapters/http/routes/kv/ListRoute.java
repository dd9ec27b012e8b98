package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.message.ValueEncoding;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.application.folder.FolderScan;
import io.raftkv.application.folder.Folders;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.syntax.ListCursor;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code GET /keys}: lists keys in pages. The scan and the writing of JSON run on a worker. */
public final class ListRoute {
  public static final Set<String> PARAMETERS =
      Set.of(
          ValueEncoding.PARAMETER,
          "prefix",
          "delimiter",
          "start",
          "end",
          "reverse",
          "values",
          "limit",
          "cursor",
          "consistency",
          "revision",
          "at",
          "count");

  static final int LIMIT_DEFAULT = 100;
  private static final int LIMIT_MAX = 10_000;
  private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]+");
  private static final int LONG_DIGITS = 18; // always fits into a long

  /** The longest JSON of a page. A page has at least one key, even if that makes it longer. */
  public static final long PAGE_BYTES_MAX = 4L << 20;

  /** The most bytes of JSON around the keys. */
  private static final long FRAME_BYTES = 512;

  /** A request's head has room for a cursor of this many times the usual longest key. */
  private static final int CURSOR_KEYS = 4;

  private final Deadlines deadlines;

  public ListRoute(Deadlines deadlines) {
    this.deadlines = deadlines;
  }

  public void get(HttpCall call) {
    Query query = call.query();
    boolean reverse = query.flag("reverse");
    boolean values = query.flag("values");
    int limit = limit(query, "limit");
    byte[] delimiter = query.text("delimiter").getBytes(StandardCharsets.UTF_8);
    boolean byFolder = limited(delimiter, "delimiter", call.options().maxKeyBytes()).length > 0;
    KeyRange range = range(query, call.options().storedKeyBytesMax());
    Key last = cursor(query, reverse);
    PageQuery page =
        new PageQuery(
            List.of(last == null ? range : folders(query).after(last, range, reverse)),
            RequestParser.revision(query),
            reverse,
            limit,
            values || byFolder ? PAGE_BYTES_MAX : Long.MAX_VALUE,
            RequestParser.consistency(query),
            query.flag("count"),
            KeyRoutes.time(call),
            true);
    if (byFolder && query.get("revision") != null && !call.watches().isInOneShard(range)) {
      throw new RequestException(
          409,
          "several_shards",
          "these folders are in several shards, which count their own revisions; leave out"
              + " revision, or choose a prefix within one shard");
    }
    call.onWorker(
        () ->
            call.awaitOnWorker(
                call.reservation()
                    .read(
                        () -> byFolder ? scanFolders(call, page, range) : call.store().scan(page),
                        reply ->
                            reply instanceof PageReply.Page found
                                ? cut(call, found, values).bytes()
                                : 0,
                        reply ->
                            values && reply instanceof PageReply.Page found
                                ? ResponseValues.of(cut(call, found, true).entries())
                                : List.of()),
                granted -> {
                  switch (LongResponses.granted(granted)) {
                    case PageReply.Page found -> respond(call, page, cut(call, found, values));
                    case ReadFailure failure ->
                        call.fail(RequestException.of(Problems.of(failure)));
                  }
                }));
  }

  private static Folders folders(Query query) {
    return new Folders(query.key("prefix"), query.text("delimiter"));
  }

  private static CompletableFuture<PageReply> scanFolders(
      HttpCall call, PageQuery page, KeyRange all) {
    boolean values = call.query().flag("values");
    return new FolderScan(
            call.store(),
            folders(call.query()),
            page,
            values,
            call.watches().isInOneShard(all),
            ForkJoinPool.commonPool())
        .run();
  }

  /**
   * Returns the limit in the parameter: the default if the parameter is missing, and the maximum
   * for a number that is larger or not positive.
   */
  public static int limit(Query query, String name) {
    String text = query.text(name);
    if (text.isEmpty()) {
      return LIMIT_DEFAULT;
    }
    if (!NUMBER.matcher(text).matches()) {
      throw RequestException.badRequest(
          "invalid_limit", name + " is a number, at most " + LIMIT_MAX + "; 0 is as many");
    }
    return limit(text.length() > LONG_DIGITS ? LIMIT_MAX : Long.parseLong(text));
  }

  static int limit(long number) {
    return number <= 0 ? LIMIT_MAX : (int) Math.min(number, LIMIT_MAX);
  }

  private static KeyRange range(Query query, int maxKeyBytes) {
    KeyRange range = KeyRange.prefix(bound(query, "prefix", maxKeyBytes));
    byte[] start = bound(query, "start", maxKeyBytes);
    if (start.length > 0) {
      range = range.from(Key.wrap(start), true);
    }
    byte[] end = bound(query, "end", maxKeyBytes);
    if (end.length > 0) {
      range = range.to(Key.wrap(end), true);
    }
    return range;
  }

  /** Returns the key after which the listing continues, or null for the first page. */
  public static @Nullable Key cursor(Query query, boolean reverse) {
    String cursor = query.text("cursor");
    if (cursor.isEmpty()) {
      return null;
    }
    Key last = ListCursor.parse(cursor, reverse);
    if (last == null) {
      throw RequestException.of(Problems.invalidCursor());
    }
    return last;
  }

  /**
   * Returns the bytes of a text with which keys are compared, or an empty array if it is missing.
   */
  public static byte[] bound(Query query, String name, int maxKeyBytes) {
    return limited(query.key(name), name, maxKeyBytes);
  }

  private static byte[] limited(byte[] bytes, String name, int maxKeyBytes) {
    if (bytes.length > maxKeyBytes) {
      throw RequestException.badRequest(
          "key_too_large", name + " is longer than any key: " + maxKeyBytes + " bytes at most");
    }
    return bytes;
  }

  /**
   * The part of a page that fits into one response.
   *
   * @param count the number of keys and folders to send
   * @param bytes the approximate length of the JSON, never too small
   */
  private record Cut(PageReply.Page page, int count, boolean values, boolean hasMore, long bytes) {
    List<KeyEntry> entries() {
      return page.entries().subList(0, count);
    }
  }

  private static Cut cut(HttpCall call, PageReply.Page page, boolean values) {
    long bytes = FRAME_BYTES + Json.printedBytes(call.query().text("prefix"));
    bytes += Json.printedBytes(call.query().text("start"));
    bytes += Json.printedBytes(call.query().text("end"));
    bytes += Json.printedBytes(call.query().text("delimiter"));
    long cursor = 0;
    int count = 0;
    int resumable = 0;
    for (KeyEntry entry : page.entries()) {
      long more = printedBytes(entry.key(), values ? entry.versioned().value().size() : -1);
      long cursorBehind = 2L * entry.key().size();
      if (count > 0 && bytes + more + cursorBehind > PAGE_BYTES_MAX) {
        break;
      }
      count++;
      bytes += more;
      cursor = cursorBehind;
      if (entry.key().size() <= CURSOR_KEYS * call.options().maxKeyBytes()) {
        resumable = count;
      }
    }
    boolean hasMore = page.hasMore() || count < page.entries().size();
    if (hasMore && resumable > 0) {
      count = resumable; // etcd's API writes keys whose cursors fit into no request's head
    }
    return new Cut(page, count, values, hasMore, bytes + (hasMore ? cursor : 0));
  }

  /** Returns the most bytes of JSON for one key. A negative {@code valueBytes} means no value. */
  private static long printedBytes(Key name, int valueBytes) {
    long key = 1 + EntryJson.printedBytes(name);
    return valueBytes < 0 ? key : key + EntryJson.printedBytes(name.utf8(), valueBytes);
  }

  private void respond(HttpCall call, PageQuery query, Cut cut) {
    call.header(KeyRoutes.REVISION, Long.toString(cut.page().storeRevision()));
    LongResponses.json(
        call,
        cut.bytes(),
        json -> {
          List<KeyEntry> keys = writeNames(json, call.query(), cut);
          json.writeNumberField("count", keys.size());
          json.writeBooleanField("has_more", cut.hasMore());
          json.writeNumberField("limit", query.limit());
          if (query.counts()) {
            json.writeNumberField("total", cut.page().total());
          }
          echo(json, call.query(), query.reverse());
          if (cut.hasMore()) {
            Key last = cut.page().entries().get(cut.count() - 1).key();
            json.writeStringField("next_cursor", ListCursor.after(last, query.reverse()));
          }
          if (cut.values()) {
            EntryJson.writeAll(json, "entries", keys, deadlines);
          }
          json.writeNumberField("revision", cut.page().storeRevision());
          if (query.revision() > 0) {
            json.writeNumberField("current_revision", cut.page().currentRevision());
          }
        });
  }

  /** Writes the names of the keys and of the folders, and returns the entries of the keys. */
  private static List<KeyEntry> writeNames(JsonGenerator json, Query query, Cut cut)
      throws IOException {
    Folders folders = folders(query);
    List<KeyEntry> keys = new ArrayList<>();
    List<Key> folderNames = new ArrayList<>();
    for (KeyEntry entry : cut.entries()) {
      if (folders.of(entry.key()) == null) {
        keys.add(entry);
      } else {
        folderNames.add(entry.key());
      }
    }
    EntryJson.writeKeys(json, "keys", keys.stream().map(KeyEntry::key).toList());
    if (!query.text("delimiter").isEmpty()) {
      EntryJson.writeKeys(json, "folders", folderNames);
    }
    return keys;
  }

  private static void echo(JsonGenerator json, Query query, boolean reverse) throws IOException {
    json.writeStringField("prefix", query.text("prefix"));
    for (String bound : new String[] {"delimiter", "start", "end"}) {
      if (!query.text(bound).isEmpty()) {
        json.writeStringField(bound, query.text(bound));
      }
    }
    if (reverse) {
      json.writeBooleanField("reverse", true);
    }
  }
}
