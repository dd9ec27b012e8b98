package io.raftkv.application.archive;

import io.raftkv.application.backup.BackupName;
import io.raftkv.application.backup.port.Decryptor;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.PositionTracker;
import io.raftkv.domain.shard.RangeTransfer;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The states that an archive can restore, by one listing of all its files. A method that cannot
 * give exactly the requested state throws an {@link IOException} with the reason. For one thread;
 * blocks.
 */
public final class RestorePoints {
  /** The step back in the times of files that different clocks of leaders do not explain. */
  private static final long CLOCK_STEP_MILLIS = 10_000;

  private static final int ALL = Integer.MAX_VALUE;

  private final Decryptor decryptor;
  private final List<BackupName> backups;
  private final List<Start> starts = new ArrayList<>(); // oldest first
  private final List<Span> spans = new ArrayList<>();
  private final List<String> damage = new ArrayList<>();
  private long newestChainWithFiles;
  private @Nullable String brokenEnd;

  /**
   * A time in which every moment can be restored. Both ends belong to it.
   *
   * @param gap why the moments after it cannot be restored; null if the archive ends here
   */
  public record Span(long fromMillis, long toMillis, @Nullable String gap) {}

  /**
   * A backup, with all files of its chain, and the index of the first file that has or proves
   * something later.
   */
  private record Start(Chain chain, BaseBackup backup, List<ChangeFile> all, int first) {
    Replay replay(int last, int recordsOfLast, long millis) {
      return new Replay(
          chain, backup, all.subList(first, last + 1), recordsOfLast, _ -> true, millis);
    }
  }

  /** Lists the archive, which needs no key. Fails if the archive has two histories. */
  public RestorePoints(Archive archive, Decryptor decryptor) throws IOException {
    if (archive.forkNote().exists()) {
      throw new IOException(
          archive.forkNote().describe() + "; choose one:" + Branch.describeAll(archive));
    }
    this.decryptor = decryptor;
    this.backups = archive.backups();
    List<Chain> chains = archive.chains();
    for (int i = 0; i < chains.size(); i++) {
      Chain chain = chains.get(i);
      add(
          chain,
          chain.files(),
          chain.backups(backups, damage::add),
          i + 1 < chains.size() ? chains.get(i + 1).reason() : null);
    }
  }

  /** Lists only the branch that has the file with this id. */
  public RestorePoints(Archive archive, Decryptor decryptor, String branchId) throws IOException {
    Branch branch = Branch.find(archive, branchId);
    this.decryptor = decryptor;
    this.backups = List.of(branch.base().name());
    add(branch.chain(), branch.files(), List.of(branch.base()), null);
  }

  private void add(
      Chain chain, List<ChangeFile> files, List<BaseBackup> bases, @Nullable String gap)
      throws IOException {
    if (!files.isEmpty()) {
      newestChainWithFiles = chain.number();
      brokenEnd = "no full backup leads to the files in " + chain.folder().describe();
    }
    int end = -1; // the last file of the last span
    for (BaseBackup backup : bases) {
      ChangeFile found = chain.seek(files, backup.position());
      int first = found == null ? 0 : files.indexOf(found);
      // An idle store has many files with one position, and the earlier ones prove the earlier
      // times.
      while (first > 0 && files.get(first - 1).millis() > backup.storedMillis()) {
        first--;
      }
      starts.add(new Start(chain, backup, files, first));
      if (found == null && !files.isEmpty()) {
        damage.add(
            "no sound file in " + chain.folder().describe() + " continues " + backup.name().text());
      } else if (found != null && first > end) {
        end = first;
        while (end + 1 < files.size() && files.get(end + 1).continues(files.get(end))) {
          end++;
        }
        String why = end + 1 < files.size() ? chain.missingBefore(files.get(end + 1)) : gap;
        brokenEnd = end + 1 < files.size() ? why : null;
        long from = firstMillis(chain, files.subList(first, end + 1), backup);
        if (from < files.get(end).millis()) {
          spans.add(new Span(from, files.get(end).millis() - 1, why));
        } else if (why != null) {
          damage.add(why);
        }
      }
    }
  }

  /**
   * Returns the first time to which these files lead from the backup. A file that has only a part
   * of the shards' records may end later than the backup, and still lack some that the backup has.
   */
  private static long firstMillis(Chain chain, List<ChangeFile> files, BaseBackup backup)
      throws IOException {
    long from = backup.storedMillis();
    try {
      for (ChangeFile file : files) {
        if (chain.header(file).to().covers(backup.position())) {
          break;
        }
        from = Math.max(from, file.millis());
      }
    } catch (BrokenChainException e) {
      // A restore that needs this file reports the damage.
    }
    return from;
  }

  /** Returns the times that can be restored if the files are sound, oldest first. */
  public List<Span> spans() {
    return List.copyOf(spans);
  }

  /** Returns which missing file keeps the newest changes from being restored; null if none does. */
  public @Nullable String brokenEnd() {
    return brokenEnd;
  }

  /** Returns the backups from which a replay can begin, oldest first. */
  public List<BaseBackup> bases() {
    return starts.stream().map(Start::backup).toList();
  }

  /**
   * Returns a message for each problem that the listing has shown, apart from the gaps after spans.
   */
  public List<String> damage() {
    return List.copyOf(damage);
  }

  /**
   * Returns the way to the state at a time. It ends in the first file that reaches beyond the time,
   * before the first later record. So files that are added afterwards do not change the result.
   */
  public Replay toTime(long millis) throws IOException {
    for (Start start : starts.reversed()) {
      int last = Math.max(0, start.first() - 1);
      while (last < start.all().size() && start.all().get(last).millis() <= millis) {
        last++;
      }
      if (start.backup().storedMillis() > millis
          || last < start.first()
          || last == start.all().size()) {
        continue;
      }
      ChangeBatch batch = start.chain().read(start.all().get(last), decryptor);
      int count =
          (int) batch.records().stream().takeWhile(record -> record.atMillis() <= millis).count();
      long endMillis = start.all().get(last).millis();
      // The clock that has dated the backup is not that of every shard.
      ChangePosition base = start.backup().position();
      if (batch.to().covers(base)
          && batch.records().stream().skip(count).noneMatch(record -> has(base, record))) {
        if (start.all().stream()
            .skip(last)
            .anyMatch(
                file ->
                    file.millis() > start.backup().storedMillis()
                        && file.millis() < endMillis - CLOCK_STEP_MILLIS)) {
          throw new IOException(
              "the store's clock was set back, and has passed "
                  + Instant.ofEpochMilli(millis)
                  + " twice; choose a revision, or another time");
        }
        return start.replay(last, count, millis);
      }
    }
    throw new IOException("the continuous backup does not reach " + Instant.ofEpochMilli(millis));
  }

  private static boolean has(ChangePosition position, ChangeRecord record) {
    ChangeCursor cursor = position.cursors().get(record.group());
    return cursor != null && cursor.covers(record.end());
  }

  /** Returns the way to the first state with this revision, in a store without shards. */
  public Replay toRevision(long revision) throws IOException {
    for (Start start : starts.reversed()) {
      if (start.backup().position().revision() < revision) {
        Replay replay = toRevision(start, revision);
        if (replay != null) {
          return replay;
        }
      }
    }
    for (Start start : starts) {
      requireNoShards(start.backup().position());
      if (start.backup().position().revision() == revision) {
        return start.replay(start.first() - 1, ALL, start.backup().storedMillis());
      }
    }
    throw new IOException("the continuous backup does not have revision " + revision);
  }

  private @Nullable Replay toRevision(Start start, long revision) throws IOException {
    ChangeFile file =
        Chain.lastMatch(
            start.all().subList(start.first(), start.all().size()),
            one -> start.chain().header(one).from().revision() < revision);
    if (file == null) {
      return null;
    }
    ChangeBatch batch = start.chain().read(file, decryptor);
    PositionTracker tracker = new PositionTracker(batch.from());
    for (int i = 0; i < batch.records().size(); i++) {
      ChangeRecord record = batch.records().get(i);
      if (tracker.advance(record) && record.end().revision() == revision) {
        requireNoShards(tracker.position());
        return start.replay(start.all().indexOf(file), i + 1, record.atMillis());
      }
    }
    requireNoShards(batch.to());
    return null;
  }

  private static void requireNoShards(ChangePosition position) throws IOException {
    if (position.hasShards()) {
      throw new IOException(
          "the store has shards, and each counts its own revisions; choose a time");
    }
  }

  /** Returns the way to the last state that the archive has. */
  public Replay toLatest() throws IOException {
    for (Start start : starts.reversed()) {
      ChangePosition base = start.backup().position();
      ChangePosition end =
          start.all().isEmpty() ? base : start.chain().header(start.all().getLast()).to();
      if (end.covers(base) || base.covers(end)) {
        long millis =
            Math.max(
                start.backup().completeMillis(),
                start.all().isEmpty() ? 0 : start.all().getLast().millis());
        if (start.chain().number() < newestChainWithFiles) {
          break;
        }
        for (BackupName name : backups) {
          // The time in a name may be that of a wrong clock, so a position or a lower revision
          // outweighs it.
          // A name has whole seconds, so within the last second only a higher revision counts.
          boolean isAhead = name.revision() > Math.max(base.revision(), end.revision());
          if (name.takenAt().plusSeconds(isAhead ? 1 : 0).toEpochMilli() > millis
              && name.revision() >= end.revision()
              && bases().stream().noneMatch(known -> known.name().equals(name))) {
            throw new IOException(
                "the full backup "
                    + name.text()
                    + " is newer than the continuous backup; restore that one, or choose a time");
          }
        }
        return start.replay(start.all().size() - 1, ALL, millis);
      }
    }
    throw new IOException("no full backup leads to the newest changes of the continuous backup");
  }

  /**
   * Returns the way from the backup before this one to the same state; null if no unbroken files
   * connect the two.
   */
  public @Nullable Replay toBackup(BaseBackup backup) throws IOException {
    int index = bases().indexOf(backup);
    if (index < 1 || !starts.get(index - 1).chain().equals(starts.get(index).chain())) {
      return null;
    }
    Start start = starts.get(index - 1);
    ChangePosition to = backup.position();
    if (!to.covers(start.backup().position())
        || spans.stream()
            .noneMatch(
                span ->
                    span.fromMillis() <= start.backup().storedMillis()
                        && backup.storedMillis() <= span.toMillis())) {
      return null;
    }
    for (int last = Math.max(start.first(), starts.get(index).first());
        last < start.all().size();
        last++) {
      if (start.chain().header(start.all().get(last)).to().covers(to)) {
        // A group that the backup lacks has ended before the backup, or begins with a later record.
        Set<Long> laterGroups = new HashSet<>();
        Predicate<ChangeRecord> isWanted =
            record -> {
              boolean wanted =
                  to.cursors().containsKey(record.group())
                      ? has(to, record)
                      : !laterGroups.contains(record.group());
              if (!wanted
                  && record.ordering() instanceof ChangeEvent.Released(RangeTransfer transfer)) {
                laterGroups.add(transfer.shard());
              }
              return wanted;
            };
        return new Replay(
            start.chain(),
            start.backup(),
            start.all().subList(start.first(), last + 1),
            ALL,
            isWanted,
            backup.storedMillis());
      }
    }
    return null;
  }
}
