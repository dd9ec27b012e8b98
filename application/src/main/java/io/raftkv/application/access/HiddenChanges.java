package io.raftkv.application.access;

import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.label.ChangeLabel;
import java.util.concurrent.CompletableFuture;

/**
 * The list of changes to the keys that a caller may not read, without their keys, authors and
 * messages. It serves no other request.
 */
record HiddenChanges(KeyValueStore store, KeyRanges readable) implements KeyValueStore {
  private static final Key NO_NAME = Key.of("?");

  @Override
  public <R> CompletableFuture<R> execute(KvRequest<R> request) {
    if (!(request instanceof KvRequest.ListChanges list)) {
      return CompletableFuture.completedFuture(request.denied(Denial.SCOPE));
    }
    KeyRanges hidden = KeyRanges.ALL;
    for (KeyRange part : readable.parts()) {
      hidden = hidden.without(part);
    }
    return request.futureOf(
        list,
        store
            .execute(list.withRanges(hidden.parts()))
            .thenApply(
                reply ->
                    reply instanceof ChangesReply.Rows rows
                        ? rows.map(HiddenChanges::counts)
                        : reply));
  }

  private static ChangesReply.Row counts(ChangesReply.Row row) {
    ChangeLabel label = row.change() == null ? null : new ChangeLabel(row.change(), "");
    return new ChangesReply.Row(
        row.position(),
        row.written(),
        row.deleted(),
        row.expired(),
        NO_NAME,
        null,
        null,
        null,
        label,
        null);
  }

  @Override
  public Leases leases() {
    throw new UnsupportedOperationException("this store only lists changes");
  }

  @Override
  public Deadlines deadlines() {
    return store.deadlines();
  }
}
