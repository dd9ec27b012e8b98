package io.raftkv.member;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The directory of a running member of this program. Thread-safe. */
final class MemberDirectory {
  private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final boolean isTemporary;
  private final AtomicBoolean isReleased = new AtomicBoolean();

  private MemberDirectory(Path path, boolean isTemporary) {
    this.path = path;
    this.isTemporary = isTemporary;
  }

  /** Claims a directory, or creates a temporary one for null. */
  static MemberDirectory claim(@Nullable Path given) {
    Path path = given == null ? temporary() : given;
    if (!IN_USE.add(path.toAbsolutePath().normalize())) {
      throw new IllegalStateException(
          path
              + " is in use by another member of this program, such as that of a cached Spring context; in tests,"
              + " use RaftKvMember.temporary(), or raftkv.member.temporary=true");
    }
    return new MemberDirectory(path, given == null);
  }

  private static Path temporary() {
    try {
      return Files.createTempDirectory("raftkv-member-");
    } catch (IOException e) {
      throw new IllegalStateException("no temporary directory can be created: " + e, e);
    }
  }

  Path path() {
    return path;
  }

  /** Lets another member have the directory, and deletes a temporary one. Idempotent. */
  void release() {
    if (isReleased.getAndSet(true)) {
      return;
    }
    IN_USE.remove(path.toAbsolutePath().normalize());
    if (isTemporary) {
      try (Stream<Path> files = Files.walk(path)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
