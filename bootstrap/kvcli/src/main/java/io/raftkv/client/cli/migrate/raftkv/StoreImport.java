package io.raftkv.client.cli.migrate.raftkv;

import com.google.protobuf.ByteString;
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
  private final boolean deletes;
  private final boolean ignoresQuota;
  private final SeenKeys present = new SeenKeys();
  private long revision;
  private long keys;

  /**
   * Creates the steps.
   *
   * @param deletes whether to delete the keys with the prefix that the source does not have
   */
  public StoreImport(
      CopySource from, RaftKvStore to, String prefix, boolean deletes, boolean ignoresQuota) {
    this.from = from;
    this.to = to;
    this.prefix = prefix;
    this.deletes = deletes;
    this.ignoresQuota = ignoresQuota;
  }

  @Override
  public long check(StepProgress progress) {
    keys = new ImportCheck(to, ignoresQuota).run(each -> read(each, progress), prefix, deletes);
    if (deletes) { // the caller may be allowed to read keys that it may not write
      long deletions = new ImportCheck(to, true).run(this::forEachDeletion, prefix, false);
      if (keys == 0 && deletions > 0) {
        throw new CliException(
            CliException.REFUSED,
            "%s has no keys%s, so --delete would delete all %s of RaftKV; check the source, or delete them with kvcli delete --prefix; nothing was written"
                .formatted(from.name(), prefix.isEmpty() ? "" : " with this prefix", deletions));
      }
    }
    return revision;
  }

  private void read(Consumer<KeyState> each, StepProgress progress) {
    KeyScan scan = from.scan(prefix, revision);
    revision = scan.revision();
    progress.begin("Check", scan.total());
    for (long done = 1; scan.hasNext(); done++) {
      KeyState key = scan.next();
      each.accept(key);
      if (deletes) {
        var _ = present.add(key.key());
      }
      progress.setDone(done);
    }
  }

  public long keys() {
    return keys;
  }

  @Override
  public boolean deletes() {
    return deletes;
  }

  @Override
  public long forEachDeletion(Consumer<KeyState> each) {
    long count = 0;
    for (KeyScan stored = to.scan(prefix, RaftKvKeys.LATEST); stored.hasNext(); ) {
      ByteString key = stored.next().key();
      if (!present.contains(key)) {
        each.accept(KeyState.absent(key));
        count++;
      }
    }
    return count;
  }
}
