package io.raftkv.client.cli.command.kv;

import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A list of changes as people write it, such as {@code 1a3185c5f3e-5c1e77d20,4715..4790,3:88}. */
final class ChangeIds {
  private static final int CHANGES_MAX = 1_000_000;
  private static final int SHOWN_CHARS = 30;
  private static final Pattern ID = Pattern.compile("\\p{XDigit}{11}-\\p{XDigit}{9}");
  private static final Pattern OF_ETCD =
      Pattern.compile("etcd:([0-9]{1,18})(?:\\.\\.(?:etcd:)?([0-9]{1,18}))?");
  private static final Pattern PART =
      Pattern.compile("((?:[0-9]{1,18}:)?)([1-9][0-9]{0,17})(?:\\.\\.([1-9][0-9]{0,17}))?");

  /** The revisions by the text before them, which names their shard. */
  private final Map<String, NavigableSet<Long>> revisions = new TreeMap<>();

  private final Set<String> ids = new TreeSet<>();
  private int count;

  /** Adds the changes that a text names. An empty text names none. */
  ChangeIds add(String text) {
    for (String part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      if (ID.matcher(part).matches()) {
        ids.add(part.toLowerCase(Locale.ROOT));
        continue;
      }
      Matcher range = PART.matcher(inOwnCount(part));
      long first = range.matches() ? Long.parseLong(range.group(2)) : 0;
      long last = first == 0 || range.group(3) == null ? first : Long.parseLong(range.group(3));
      if (first == 0 || last < first || last - first >= CHANGES_MAX - count) {
        throw new CliException(
            CliException.USAGE,
            "--change is a CHANGE from kvcli changes, or a list such as 4712,4715..4790; not '"
                + TerminalText.printable(part)
                + "'");
      }
      Set<Long> ofShard = revisions.computeIfAbsent(range.group(1), _ -> new TreeSet<>());
      for (long revision = first; revision <= last; revision++) {
        count += ofShard.add(revision) ? 1 : 0;
      }
    }
    return this;
  }

  /** Returns the beginning of a list. A list may have thousands of parts. */
  static String shortened(String list) {
    int cut = list.indexOf(',', SHOWN_CHARS);
    return cut < 0 ? list : list.substring(0, cut) + ",…";
  }

  boolean isEmpty() {
    return count == 0 && ids.isEmpty();
  }

  /** Returns a part with RaftKV's revisions in place of those of etcd's API. */
  private static String inOwnCount(String part) {
    Matcher range = OF_ETCD.matcher(part);
    if (!range.matches()) {
      return part;
    }
    return (Long.parseLong(range.group(1)) - 1)
        + (range.group(2) == null ? "" : ".." + (Long.parseLong(range.group(2)) - 1));
  }

  @Override
  public String toString() {
    List<String> parts = new ArrayList<>(ids);
    revisions.forEach(
        (shard, all) -> {
          long first = 0;
          for (long one : all) {
            first = all.contains(one - 1) ? first : one;
            if (!all.contains(one + 1)) {
              parts.add(shard + first + (one == first ? "" : ".." + one));
            }
          }
        });
    return String.join(",", parts);
  }
}
