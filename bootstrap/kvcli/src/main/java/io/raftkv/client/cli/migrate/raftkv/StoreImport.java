package io.raftkv.client.cli.migrate.raftkv;

import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.migrate.CopySource;
import io.raftkv.client.cli.migrate.KeyScan;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.migrate.Mirror;
import io.raftkv.client.cli.migrate.StepProgress;
import java.util.function.Consumer;

/** The steps of an import from etcd that come before the copy: the check, and the deletions. */
public final class StoreImport implements Mirror.Preparation {
  private final CopySource from;
  private final RaftKvStore to;
  private final String prefix;
  private final Deletions deletions;
  private final Consumer<Consumer<Consumer<KeyState>>> plan;
  private final SeenKeys present = new SeenKeys();
  private long revision;
  private long keys;

  /** The keys that go if they have the prefix, and the source does not have them. */
  public enum Deletions {
    NONE,
    WITHOUT_LEASE,
    ALL_BUT_LOCKS
  }

  /**
   * Creates the steps.
   *
   * @param plan lets the server plan the writes of a source, and fails if it would refuse one
   */
  public StoreImport(
      CopySource from,
      RaftKvStore to,
      String prefix,
      Deletions deletions,
      Consumer<Consumer<Consumer<KeyState>>> plan) {
    this.from = from;
    this.to = to;
    this.prefix = prefix;
    this.deletions = deletions;
    this.plan = plan;
  }

  @Override
  public long check(StepProgress progress) {
    if (deletes()) {
      read(key -> present.add(key.key()), progress);
    }
    plan.accept(
        each -> {
          long deleted = deletes() ? forEachDeletion(each) : 0; // first, as in the copy
          if (keys == 0 && deleted > 0) {
            throw new CliException(
                CliException.REFUSED,
                "%s has no keys%s, so --delete would delete all %s of RaftKV; check the source, or delete them with kvcli delete --prefix; nothing was written"
                    .formatted(from.name(), prefix.isEmpty() ? "" : " with this prefix", deleted));
          }
          read(each, progress);
        });
    return revision;
  }

  private void read(Consumer<KeyState> each, StepProgress progress) {
    KeyScan scan = from.scan(prefix, revision);
    revision = scan.revision();
    progress.begin("Check", scan.total());
    for (keys = 0; scan.hasNext(); progress.setDone(++keys)) {
      each.accept(scan.next());
    }
  }

  public long keys() {
    return keys;
  }

  @Override
  public boolean deletes() {
    return deletions != Deletions.NONE;
  }

  @Override
  public long forEachDeletion(Consumer<KeyState> each) {
    long count = 0;
    for (KeyScan stored = to.scan(prefix, RaftKvKeys.LATEST); stored.hasNext(); ) {
      KeyState key = stored.next();
      boolean mayGo = key.lease() == 0 || (deletions == Deletions.ALL_BUT_LOCKS && !key.isOfLock());
      if (mayGo && !present.contains(key.key())) {
        each.accept(KeyState.absent(key.key()));
        count++;
      }
    }
    return count;
  }
}
