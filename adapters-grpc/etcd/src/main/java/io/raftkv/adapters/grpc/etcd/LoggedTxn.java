package io.raftkv.adapters.grpc.etcd;

import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.kv.TxnRequests;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.TxnRequest;
import java.util.List;
import java.util.stream.Stream;

/**
 * A request from etcd's own log, translated as the same request of a client would be.
 *
 * @param accesses the rights that it needs, whichever operations run
 * @param pastRevisions etcd's revisions at which it reads, which the transaction leaves out
 */
public record LoggedTxn(
    OrderedTransaction transaction, List<KeyAccess> accesses, List<Long> pastRevisions) {

  /** No file has etcd's --max-txn-ops, but etcd has checked it before it logged the request. */
  private static final int OPERATIONS_MAX = Integer.MAX_VALUE;

  /**
   * Translates a request.
   *
   * @throws IllegalArgumentException if RaftKV would refuse it
   */
  @SuppressWarnings("exports") // its callers read etcd's files, and know these messages
  public static LoggedTxn of(TxnRequest request) {
    try {
      OrderedTransaction transaction = TxnRequests.of(request, OPERATIONS_MAX, false);
      List<RangeRequest> past = TxnRequests.ranges(request).filter(TxnRequests::isPast).toList();
      Stream<KeyAccess> ofPast =
          past.stream()
              .map(read -> KeyAccess.toRead(EtcdMessages.range(read.getKey(), read.getRangeEnd())));
      return new LoggedTxn(
          transaction,
          Stream.concat(transaction.accesses(), ofPast).toList(),
          past.stream().map(RangeRequest::getRevision).toList());
    } catch (EtcdException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
