package io.raftkv.application.backup;

import io.raftkv.application.backup.port.BackupFormat.Encryption;
import io.raftkv.domain.command.CommandBatch;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a scheduled backup, such as {@code raftkv-0a1b2c3d-20261217T192302Z-r12345-7f3a.rkv}.
 * The name of an encrypted backup has {@code .age} or {@code .enc} appended. The name of a backup
 * from a node without a quorum has {@code -noquorum} after the mark.
 *
 * @param store the name of the store: eight hexadecimal digits
 * @param takenAt the time of the backup in whole seconds, by the clock of the node that took it
 * @param revision the revision of the state in the backup
 * @param mark four hexadecimal digits that tell apart the backups of two nodes from the same
 *     second; may be empty
 * @param hasQuorum whether the node had a quorum; without one, the backup may lack writes that were
 *     acknowledged before
 */
public record BackupName(
    String store,
    Instant takenAt,
    long revision,
    String mark,
    boolean hasQuorum,
    Encryption encryption) {
  /** The greatest difference between the clocks of a store's nodes. */
  public static final Duration CLOCKS_APART = Duration.ofMillis(CommandBatch.CLOCKS_APART_MILLIS);

  /**
   * The order of backups within one history of a store, oldest first. There the revision never
   * falls, whatever the clocks of the nodes show.
   */
  public static final Comparator<BackupName> BY_AGE =
      Comparator.comparingLong(BackupName::revision)
          .thenComparing(BackupName::takenAt)
          .thenComparing(BackupName::mark);

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT);
  private static final Pattern NAME =
      Pattern.compile(
          "raftkv-([0-9a-f]{8})-([0-9]{8}T[0-9]{6}Z)-r([0-9]{1,18})(?:-([0-9a-f]{4}))?(-noquorum)?\\.rkv(\\.age|\\.enc)?");

  /** Creates a name that {@link #parse} reads back unchanged. */
  public BackupName {
    takenAt = takenAt.truncatedTo(ChronoUnit.SECONDS);
    if (!store.matches("[0-9a-f]{8}")) {
      throw new IllegalArgumentException("not eight hexadecimal digits: " + store);
    }
    if (!mark.matches("([0-9a-f]{4})?")) {
      throw new IllegalArgumentException("not four hexadecimal digits: " + mark);
    }
  }

  /** Returns the parts of the name, or empty if it is not the name of a scheduled backup. */
  public static Optional<BackupName> parse(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new BackupName(
              parts.group(1),
              LocalDateTime.parse(parts.group(2), TIME).toInstant(ZoneOffset.UTC),
              Long.parseLong(parts.group(3)),
              parts.group(4) == null ? "" : parts.group(4),
              parts.group(5) == null,
              Encryption.ofName(name).orElseThrow()));
    } catch (DateTimeException noSuchTime) {
      return Optional.empty();
    }
  }

  /**
   * Returns whether this backup was taken later than the other but holds less, which no clock
   * explains. Then the two have different histories: the store's disks went back to an earlier
   * state, or were copied so that there are two stores. A backup without a quorum proves nothing:
   * its node may have missed what the others did.
   */
  public boolean contradicts(BackupName other) {
    return hasQuorum
        && revision < other.revision
        && takenAt.isAfter(other.takenAt.plus(CLOCKS_APART));
  }

  /** Returns the name as text. */
  public String text() {
    return "raftkv-"
        + store
        + "-"
        + TIME.format(takenAt.atOffset(ZoneOffset.UTC))
        + "-r"
        + revision
        + (mark.isEmpty() ? "" : "-" + mark)
        + (hasQuorum ? "" : "-noquorum")
        + encryption.suffix();
  }
}
