package io.raftkv.client.cli.migrate;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A comparison of the keys and values of two stores. Both come in the order of the keys' bytes. */
final class StoreComparison {
  /** The number of differences that are named. */
  private static final int NAMED_MAX = 10;

  private final LiveSource from;
  private final CopyTarget to;
  private final String prefix;
  private final StepProgress progress;
  private final List<String> differences = new ArrayList<>();
  private long equal;
  private long missing;
  private long different;
  private long more;

  StoreComparison(LiveSource from, CopyTarget to, String prefix, StepProgress progress) {
    this.from = from;
    this.to = to;
    this.prefix = prefix;
    this.progress = progress;
  }

  /**
   * The result of a comparison.
   *
   * @param equal the number of keys with the same value on both sides
   * @param missing the number of keys that only the source has
   * @param different the number of keys with another value
   * @param more the number of keys that only the target has
   * @param differences the first missing and different keys, in words
   */
  record Result(long equal, long missing, long different, long more, List<String> differences) {}

  /** Compares all keys with those of the source at a revision. */
  Result run(long revision) {
    KeyScan wanted = from.scan(prefix, revision);
    KeyScan found = to.scan(prefix, 0);
    progress.begin("Compare", wanted.total());
    KeyState next = next(found);
    for (long done = 1; wanted.hasNext(); done++) {
      KeyState key = wanted.next();
      while (next != null && order(next, key) < 0) {
        more++;
        next = next(found);
      }
      if (next != null && order(next, key) == 0) {
        compare(key, next);
        next = next(found);
      } else if (!key.isTemporary() || from.has(key.key())) {
        // The copy of a key may end a moment before the key itself.
        missing++;
        name("missing: ", key);
      }
      progress.setDone(done);
    }
    for (; next != null; next = next(found)) {
      more++;
    }
    return new Result(equal, missing, different, more, differences);
  }

  private static @Nullable KeyState next(KeyScan keys) {
    return keys.hasNext() ? keys.next() : null;
  }

  private static int order(KeyState one, KeyState other) {
    return ByteString.unsignedLexicographicalComparator().compare(one.key(), other.key());
  }

  private void compare(KeyState wanted, KeyState found) {
    if (Objects.equals(wanted.value(), found.value())) {
      equal++;
    } else {
      different++;
      name("different: ", wanted);
    }
  }

  private void name(String what, KeyState key) {
    if (differences.size() < NAMED_MAX) {
      differences.add(what + key.name());
    }
  }
}
