package io.raftkv.adapters.grpc.etcd;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.application.api.Leases;
import io.raftkv.application.api.PageQuery;
import io.raftkv.application.api.PageReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.ReadFailure;
import io.raftkv.application.edge.Admission;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.state.KeyEntry;
import io.raftkv.protocol.etcd.SnapshotResponse;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.zip.CRC32C;

/** Reads of all keys at one revision. */
final class WholeStore {
  private final Heads heads;
  private final Executor scans;

  WholeStore(Heads heads, Executor scans) {
    this.heads = heads;
    this.scans = scans;
  }

  /**
   * Reads all keys. The result refers to the values and does not copy them.
   *
   * @param revision a revision of etcd; 0 for the current one
   */
  CompletableFuture<PageReply.Page> read(Admission.Granted caller, long revision) {
    PageQuery query =
        new PageQuery(
            List.of(KeyRange.ALL),
            revision <= 1 ? 0 : Heads.ours(revision),
            false,
            Integer.MAX_VALUE,
            Long.MAX_VALUE,
            ReadConsistency.LINEARIZABLE);
    return CompletableFuture.runAsync(() -> {}, scans)
        .thenCompose(_ -> caller.store().scan(query))
        .thenApply(
            reply ->
                switch (reply) {
                  case PageReply.Page page -> page;
                  case ReadFailure failure -> throw new EtcdFault(Faults.of(failure));
                });
  }

  /** Returns a hash that is equal on all nodes at the same revision. */
  static int hash(PageReply.Page page) {
    CRC32C hash = new CRC32C();
    ByteBuffer numbers = ByteBuffer.allocate(5 * Long.BYTES);
    for (KeyEntry entry : page.entries()) {
      var versioned = entry.versioned();
      hash.update(entry.key().asReadOnlyBuffer());
      hash.update(versioned.value().asReadOnlyBuffer());
      numbers
          .clear()
          .putLong(entry.key().size())
          .putLong(versioned.version())
          .putLong(versioned.createRevision())
          .putLong(versioned.modRevision())
          .putLong(versioned.lease())
          .flip();
      hash.update(numbers);
    }
    return (int) hash.getValue();
  }

  /** Returns the leases that have keys on the page. The others belong to other users. */
  private static List<Leases.Held> used(List<Leases.Held> leases, PageReply.Page page) {
    Set<Long> ids = new HashSet<>();
    page.entries().forEach(entry -> ids.add(entry.versioned().lease()));
    return leases.stream().filter(lease -> ids.contains(lease.id())).toList();
  }

  /** Sends the store as a file of etcd. */
  void send(StreamObserver<SnapshotResponse> observer) {
    ServerCallStreamObserver<SnapshotResponse> client =
        (ServerCallStreamObserver<SnapshotResponse>) observer;
    SnapshotStream stream = new SnapshotStream(client, scans);
    client.setOnCancelHandler(() -> {});
    client.setOnReadyHandler(stream::ready);
    Visit.CURRENT
        .get()
        .enter(
            caller -> {
              var _ =
                  read(caller, 0)
                      .thenCombine(
                          LeaseService.all(caller.store().leases()),
                          (page, leases) -> {
                            stream.start(
                                SnapshotFile.of(
                                    page,
                                    caller.reachesAllKeys() ? leases : used(leases, page),
                                    heads.term()),
                                heads.of(caller, KeyRange.ALL).at(page.storeRevision()));
                            return page;
                          })
                      .exceptionally(
                          fault -> {
                            client.onError(Answer.statusOf(fault).asRuntimeException());
                            return null;
                          });
            },
            why -> client.onError(why.asRuntimeException()));
  }
}
