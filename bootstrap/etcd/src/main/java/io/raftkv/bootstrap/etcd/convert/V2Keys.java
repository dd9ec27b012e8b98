package io.raftkv.bootstrap.etcd.convert;

import io.raftkv.protocol.etcd.WalEntry;
import java.io.IOException;
import java.util.Set;

/** Finds out whether etcd's files have keys of the v2 API, which the database does not show. */
final class V2Keys implements EtcdLog.Entries {

  // These are numbers of fields in a request of that API.
  private static final int METHOD = 2;
  private static final int PATH = 3;

  private long after;
  private boolean exist;

  /** Begins again with a snapshot, which the following entries continue. */
  void begin(EtcdSnapFile snapshot) {
    after = snapshot.index();
    exist = snapshot.hasV2Keys();
  }

  @Override
  public void add(WalEntry entry) throws IOException {
    if (!exist && entry.getIndex() > after && entry.getType() == 0) {
      ProtoFields request = ProtoFields.of(entry.getData());
      exist =
          Set.of("PUT", "POST").contains(request.bytes(METHOD).toStringUtf8())
              && request.bytes(PATH).toStringUtf8().startsWith("/1/");
    }
  }

  /** Returns whether there are such keys, or were some since the snapshot. */
  boolean exist() {
    return exist;
  }
}
