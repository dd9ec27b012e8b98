package io.raftkv.bootstrap.doctor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The processes that listen on ports of this machine, as far as Linux shows them to this user. */
final class ListeningProcesses {
  private static final Path PROC = Path.of("/proc");
  private static final String LISTENS = "0A";
  private static final int LOCAL = 1;
  private static final int STATE = 3;
  private static final int INODE = 9;

  private ListeningProcesses() {}

  record Owner(long id, String name) {
    @Override
    public String toString() {
      return name + " (process " + id + ")";
    }
  }

  /** Returns the process that listens on the port, unless there is none or it is another user's. */
  static Optional<Owner> at(int port) {
    Set<String> sockets = new HashSet<>();
    for (String table : List.of("net/tcp", "net/tcp6")) {
      try {
        Files.readAllLines(PROC.resolve(table)).stream()
            .map(line -> line.strip().split("\\s+"))
            .filter(row -> row.length > INODE && row[STATE].equals(LISTENS))
            .filter(row -> row[LOCAL].endsWith(String.format(Locale.ROOT, ":%04X", port)))
            .forEach(row -> sockets.add("socket:[" + row[INODE] + "]"));
      } catch (IOException notLinux) {
        return Optional.empty();
      }
    }
    return sockets.isEmpty()
        ? Optional.empty()
        : ProcessHandle.allProcesses()
            .filter(process -> hasOpen(process.pid(), sockets))
            .findFirst()
            .map(process -> new Owner(process.pid(), name(process.pid())));
  }

  private static boolean hasOpen(long process, Set<String> sockets) {
    try (Stream<Path> files = Files.list(PROC.resolve(process + "/fd"))) {
      return files.anyMatch(
          file -> {
            try {
              return sockets.contains(Files.readSymbolicLink(file).toString());
            } catch (IOException closedMeanwhile) {
              return false;
            }
          });
    } catch (IOException | UncheckedIOException endedOrNotOurs) {
      return false;
    }
  }

  private static String name(long process) {
    try {
      return Files.readString(PROC.resolve(process + "/comm")).strip();
    } catch (IOException ended) {
      return "a process that has just ended";
    }
  }
}
