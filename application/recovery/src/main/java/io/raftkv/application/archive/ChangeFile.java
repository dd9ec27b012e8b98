package io.raftkv.application.archive;

import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an immutable file of changes. A deposed leader and its successor may use the same
 * number, so each file names the one that it continues.
 *
 * @param number the file's place in its chain, from 0
 * @param id a random number
 * @param parent the id of the file before
 * @param millis the latest time in the file: that of a record, or the time up to which the file is
 *     complete
 * @param bytes the size of the file
 */
record ChangeFile(long number, int id, int parent, long millis, long bytes) {
  private static final Pattern NAME =
      Pattern.compile("([0-9]{12})-([0-9a-f]{8})-([0-9a-f]{8})-([0-9]{1,18})-([0-9]{1,10})\\.chg");

  static Optional<ChangeFile> parse(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? Optional.of(
            new ChangeFile(
                Long.parseLong(parts.group(1)),
                HexFormat.fromHexDigits(parts.group(2)),
                HexFormat.fromHexDigits(parts.group(3)),
                Long.parseLong(parts.group(4)),
                Long.parseLong(parts.group(5))))
        : Optional.empty();
  }

  /** Returns the beginning of the names with this number. */
  static String prefix(long number) {
    return String.format(Locale.ROOT, "%012d", number);
  }

  boolean continues(ChangeFile other) {
    return number == other.number + 1 && parent == other.id;
  }

  String text() {
    return prefix(number)
        + "-"
        + HexFormat.of().toHexDigits(id)
        + "-"
        + HexFormat.of().toHexDigits(parent)
        + "-"
        + millis
        + "-"
        + bytes
        + ".chg";
  }
}
