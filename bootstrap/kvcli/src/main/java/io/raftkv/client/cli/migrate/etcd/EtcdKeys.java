package io.raftkv.client.cli.migrate.etcd;

import com.google.protobuf.ByteString;
import io.raftkv.client.cli.migrate.KeyScan;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.protocol.etcd.KeyValue;
import io.raftkv.protocol.etcd.RangeResponse;
import java.util.NoSuchElementException;

/** A paged scan of etcd's keys with a prefix, at one revision and in the order of their bytes. */
final class EtcdKeys implements KeyScan {
  private final EtcdStore etcd;
  private final ByteString prefix;
  private final long revision;
  private final long total;
  private RangeResponse page;
  private int next;

  /**
   * Reads the first page.
   *
   * @param revision the revision to read; 0 for the current one
   */
  EtcdKeys(EtcdStore etcd, ByteString prefix, long revision) {
    this.etcd = etcd;
    this.prefix = prefix;
    this.page = etcd.page(prefix, ByteString.EMPTY, revision);
    this.revision = revision > 0 ? revision : page.getHeader().getRevision();
    this.total = page.getCount();
  }

  /** Returns a key of etcd as a copy moves it. */
  static KeyState state(KeyValue found) {
    return new KeyState(found.getKey(), found.getValue(), found.getLease(), 0);
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public long total() {
    return total;
  }

  @Override
  public boolean hasNext() {
    if (next == page.getKvsCount() && page.getMore()) {
      page = etcd.page(prefix, page.getKvs(next - 1).getKey(), revision);
      next = 0;
    }
    return next < page.getKvsCount();
  }

  @Override
  public KeyState next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return state(page.getKvs(next++));
  }
}
