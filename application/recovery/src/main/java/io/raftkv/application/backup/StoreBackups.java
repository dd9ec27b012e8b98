package io.raftkv.application.backup;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.BackupReply;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.backup.port.BackupFormat;
import io.raftkv.application.cluster.StoreIdentity;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.domain.hash.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The backups of one key-value store, in a folder or bucket that other stores may use as well. Only
 * the store's own backups are listed, counted and removed. Not thread-safe.
 */
public final class StoreBackups {
  private final BackupStore target;
  private final BackupFormat format;
  private final Snapshots snapshots;
  private final RetentionPolicy policy;
  private final InstantSource clock;
  private final StoreIdentity identity;
  private final RandomGenerator random;
  private final @Nullable BackupCatalog catalog;
  private final ForkCheck forks;
  private @Nullable ForkNote fork; // as of the last listing

  /** The backups that this node has taken since a fork. Any other may be another store's last. */
  private final Set<BackupName> takenSinceFork = new HashSet<>();

  /**
   * The names of failed backups that may exist all the same, because a backup store can carry out a
   * request without responding.
   */
  private final Set<String> doubtful = new HashSet<>();

  /** The greatest size that each existing backup has had. */
  private final Map<String, Long> sizes = new HashMap<>();

  /** The result of an attempt to take a backup. */
  public sealed interface Result {
    /** The backup is in the backup store, and was read back unchanged. */
    record Kept(BackupName name, long bytes) implements Result {}

    /** No backup was taken, and the others are unchanged. The text says why in a few words. */
    record Refused(String why) implements Result {}
  }

  /**
   * The result of removing older backups.
   *
   * @param removed the number of removed backups
   * @param spared the number of backups that hold more than the newest one; they belong to another
   *     history, and stay
   */
  public record Cleared(int removed, int spared) {}

  /**
   * Creates the backups of a node.
   *
   * @param catalog null if there is no continuous backup
   */
  public StoreBackups(
      BackupStore target,
      BackupFormat format,
      Snapshots snapshots,
      RetentionPolicy policy,
      Environment environment,
      StoreIdentity identity,
      ForkCheck forks,
      @Nullable BackupCatalog catalog) {
    this.forks = forks;
    this.catalog = catalog;
    this.target = target;
    this.format = format;
    this.snapshots = snapshots;
    this.policy = policy;
    this.clock = environment.clock();
    this.random = environment.secureRandom();
    this.identity = identity;
  }

  /**
   * Returns the store's backups, and notes a fork if they show one. After a fork, only those count
   * that this node has taken since. Blocks.
   */
  public List<BackupName> list() throws IOException {
    List<BackupName> all = listAll();
    String evidence = fork == null ? forks.evidence(all) : null;
    if (evidence != null) {
      fork = new ForkNote(target, all.getFirst().store());
      fork.write(evidence);
    }
    return fork == null ? all : all.stream().filter(takenSinceFork::contains).toList();
  }

  /** Returns the message about the fork that the last listing has shown; null if there was none. */
  @Nullable String fork() {
    return fork == null ? null : fork.failure();
  }

  /**
   * Returns the backups with the store's identity, except failed ones and those cut short since.
   */
  private List<BackupName> listAll() throws IOException {
    Optional<String> own = identity.name();
    Set<String> names = new HashSet<>();
    List<BackupStore.Stored> files = target.list();
    files.forEach(file -> names.add(file.name()));
    fork =
        own.map(store -> new ForkNote(target, store))
            .filter(note -> names.contains(note.name()))
            .orElse(null);
    doubtful.retainAll(names);
    sizes.keySet().retainAll(names);
    for (BackupStore.Stored file : files) {
      if (file.bytes() < sizes.merge(file.name(), file.bytes(), Math::max)) {
        names.remove(file.name());
      }
    }
    names.removeAll(doubtful);
    for (String name : List.copyOf(doubtful)) {
      try {
        target.remove(name);
        doubtful.remove(name);
      } catch (IOException stillThere) {
        // The file does not count as a backup, and the next listing tries to remove it again.
      }
    }
    return names.stream()
        .map(BackupName::parse)
        .flatMap(Optional::stream)
        .filter(name -> own.equals(Optional.of(name.store())))
        .toList();
  }

  /** Returns the folder or bucket, for messages. */
  String target() {
    return target.describe();
  }

  /**
   * Takes a backup of everything that was acknowledged before the call, and reads it back. Blocks.
   *
   * @param progress receives the size of each piece that is written
   * @throws IOException if the backup store fails, or has changed what it was given; older backups
   *     are unchanged
   */
  public Result take(LongConsumer progress) throws IOException {
    String nameless = identity.createIfMissing();
    if (nameless != null) {
      return new Result.Refused(nameless);
    }

    Instant now = clock.instant(); // later writes may be missing
    // Opening a file that was just written is fast enough for the thread that wrote it.
    return switch (snapshots.backup(Runnable::run, ReadConsistency.LINEARIZABLE).join()) {
      case BackupReply.Refused(Refusal why) -> refused(why);
      case BackupReply.Failed(String reason) -> new Result.Refused(reason);
      case BackupReply.Opened(var snapshot, InputStream contents, _, var position) -> {
        String mark = HexFormat.of().toHexDigits((short) random.nextInt());
        BackupName name =
            new BackupName(
                identity.name().orElseThrow(),
                now,
                snapshot.revision(),
                mark,
                true,
                format.encryption());
        try (contents) {
          forks.accept(name);
          long bytes = keep(name.text(), snapshot.bytes(), contents, progress);
          if (catalog != null && position != null) {
            catalog.add(identity.id(), name, bytes, position);
          }
          if (fork != null) {
            takenSinceFork.add(name);
          }
          yield new Result.Kept(name, bytes);
        } catch (Damaged damage) {
          yield new Result.Refused(
              "the snapshot "
                  + snapshot.name()
                  + " is damaged ("
                  + damage.getMessage()
                  + "); write any key, so that the next attempt takes a new one");
        }
      }
    };
  }

  private static Result refused(Refusal why) {
    return new Result.Refused(
        why == Refusal.MOVED
            ? "keys are moving between shards"
            : "the node cannot confirm that its state is current (" + why + ")");
  }

  /** Reports a damaged snapshot through the backup store, which then keeps nothing. */
  private static final class Damaged extends IOException {
    private static final long serialVersionUID = 1L;

    Damaged(MalformedBytesException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /**
   * Writes and verifies a backup. After a failure the backup is removed, because an unverified file
   * must not count as the newest backup.
   */
  private long keep(String name, long size, InputStream snapshot, LongConsumer progress)
      throws IOException {
    doubtful.add(name);
    try {
      long bytes = write(name, size, snapshot, progress);
      doubtful.remove(name);
      return bytes;
    } catch (IOException | RuntimeException error) {
      try {
        target.remove(name); // the next listing tries again
      } catch (IOException | RuntimeException again) {
        error.addSuppressed(again);
      }
      throw error;
    }
  }

  private long write(String name, long size, InputStream snapshot, LongConsumer progress)
      throws IOException {
    MessageDigest written = Sha256.create();
    Counted counted = new Counted(progress);
    target.write(
        name,
        size,
        out -> {
          try {
            counted.out = new DigestOutputStream(out, written);
            format.write(snapshot, counted);
          } catch (MalformedBytesException e) {
            throw new Damaged(e);
          }
        });
    if (!MessageDigest.isEqual(written.digest(), readBack(name))) {
      throw new IOException(
          target.describe() + " has not kept " + name + " as it was written; it is removed again");
    }
    return counted.bytes;
  }

  private byte[] readBack(String name) throws IOException {
    MessageDigest read = Sha256.create();
    try (InputStream back = new DigestInputStream(target.read(name), read)) {
      back.transferTo(OutputStream.nullOutputStream());
    }
    return read.digest();
  }

  /**
   * Removes the backups that the rule no longer keeps, now that a new one was taken. Backups that
   * hold more than the new one are left alone. Another node has taken them meanwhile, or they are
   * all that is left of data that the store has lost. Blocks.
   */
  public Cleared removeObsolete(BackupName taken) throws IOException {
    List<BackupName> backups = list();
    List<BackupName> obsolete =
        new ArrayList<>(
            policy.obsolete(
                backups.stream()
                    .filter(backup -> BackupName.BY_AGE.compare(backup, taken) <= 0)
                    .toList()));
    if (catalog != null && !obsolete.isEmpty()) {
      obsolete.removeAll(catalog.needed(taken.store()));
    }
    for (BackupName backup : obsolete) {
      target.remove(backup.text());
      takenSinceFork.remove(backup);
    }
    return new Cleared(obsolete.size(), (int) backups.stream().filter(taken::contradicts).count());
  }

  /** Counts the bytes that are written, and leaves the underlying stream open. */
  private static final class Counted extends OutputStream {
    private final LongConsumer progress;
    private OutputStream out = OutputStream.nullOutputStream();
    private long bytes;

    Counted(LongConsumer progress) {
      this.progress = progress;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
      out.write(from, offset, length);
      bytes += length;
      progress.accept(length);
    }

    @Override
    public void flush() throws IOException {
      out.flush();
    }
  }
}
