package io.raftkv.adapters.raft.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A segment of Ratis's log, as described by its file name.
 *
 * @param last the last entry; -1 in the open segment
 * @param open whether the segment is the last one, to which entries are still added
 */
record LogSegment(Path file, long first, long last, boolean open) {
  private static final Pattern CLOSED = Pattern.compile("log_([0-9]{1,18})-([0-9]{1,18})");
  private static final Pattern OPEN = Pattern.compile("log_inprogress_([0-9]{1,18})");

  static String closedName(long first, long last) {
    return "log_" + first + "-" + last;
  }

  /** Returns whether the segment is closed, and has no entry after this one. */
  boolean endsBy(long index) {
    return !open && last <= index;
  }

  /**
   * Returns the segments in the folder, in the order of their entries. The list is empty if the
   * folder does not exist. It lacks the {@link #leftovers}.
   */
  static List<LogSegment> list(Path folder) throws IOException {
    List<LogSegment> all = listAll(folder);
    return all.stream().filter(segment -> !segment.isLeftoverAmong(all)).toList();
  }

  /**
   * Returns the former names of segments that were closed since. A copy in two passes keeps them,
   * if its second pass deletes nothing.
   */
  static List<LogSegment> leftovers(Path folder) throws IOException {
    List<LogSegment> all = listAll(folder);
    return all.stream().filter(segment -> segment.isLeftoverAmong(all)).toList();
  }

  /**
   * No closed segment is ever opened again. If the closed one was purged, the scan still finds the
   * gap, unless a snapshot covers it.
   */
  private boolean isLeftoverAmong(List<LogSegment> all) {
    return open
        && all.stream()
            .anyMatch(other -> other.first > first || (other.first == first && !other.open));
  }

  /** Works as {@link #list}, with the leftovers. */
  static List<LogSegment> listAll(Path folder) throws IOException {
    List<LogSegment> segments = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        Matcher closed = CLOSED.matcher(name);
        Matcher open = OPEN.matcher(name);
        if (closed.matches()) {
          segments.add(
              new LogSegment(
                  file, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2)), false));
        } else if (open.matches()) {
          segments.add(new LogSegment(file, Long.parseLong(open.group(1)), -1, true));
        }
      }
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (NotDirectoryException e) {
      throw new IOException(folder + " is no folder", e);
    }
    segments.sort(Comparator.comparingLong(LogSegment::first));
    return segments;
  }
}
