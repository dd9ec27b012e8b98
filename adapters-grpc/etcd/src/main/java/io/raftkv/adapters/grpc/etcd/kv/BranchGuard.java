package io.raftkv.adapters.grpc.etcd.kv;

import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.OrderedTxnReply.Chosen;
import io.raftkv.application.api.kv.OrderedTxnReply.Result;
import io.raftkv.domain.command.TxnTree.Condition;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a transaction out of the branches that read a compacted or future revision. Such a read
 * must fail the transaction only if its branch runs, but the log knows no reads. So a probe finds
 * the branches that would run. The transaction then runs within further conditions, which hold
 * while it still avoids the failing branches.
 */
final class BranchGuard {
  private record Decision(List<Condition> conditions, boolean holds) {}

  private final Set<RangeRequest> failing;
  private final OrderedTransaction transaction;
  private final List<Decision> required = new ArrayList<>();
  private final List<RangeRequest> reached = new ArrayList<>();

  /** Creates the guard from the result of the transaction's {@link #probe}. */
  BranchGuard(
      TxnRequest request,
      OrderedTransaction transaction,
      Chosen probed,
      Set<RangeRequest> failing) {
    this.failing = failing;
    this.transaction = transaction;
    follow(request, transaction, inner(probed, 0));
  }

  /**
   * Returns a transaction that only decides. The original lies in a branch that never runs, so that
   * it is validated and authorized.
   */
  static OrderedTransaction probe(OrderedTransaction transaction) {
    Operation whole = new Operation.Nested(transaction);
    return transaction.with(List.of(), decisions(List.of(whole)), List.of(whole));
  }

  private static List<Operation> decisions(List<Operation> operations) {
    List<Operation> kept = new ArrayList<>();
    for (Operation operation : operations) {
      if (operation instanceof Operation.Nested(OrderedTransaction inner)) {
        kept.add(
            new Operation.Nested(
                inner.with(
                    inner.conditions(), decisions(inner.then()), decisions(inner.otherwise()))));
      }
    }
    return kept;
  }

  private void follow(TxnRequest request, OrderedTransaction level, Chosen probed) {
    boolean holds = probed.succeeded();
    if (TxnRequests.ranges(branch(request, !holds)).anyMatch(failing::contains)) {
      required.add(new Decision(level.conditions(), holds));
    }
    List<RequestOp> parts = branch(request, holds);
    int position = 0;
    for (int i = 0; i < parts.size(); i++) {
      RequestOp part = parts.get(i);
      if (failing.contains(part.getRequestRange())) {
        reached.add(part.getRequestRange());
      }
      if (level.chosen(holds).get(i) instanceof Operation.Nested(OrderedTransaction nested)) {
        follow(part.getRequestTxn(), nested, inner(probed, position++));
      }
    }
  }

  private static List<RequestOp> branch(TxnRequest request, boolean holds) {
    return holds ? request.getSuccessList() : request.getFailureList();
  }

  private static Chosen inner(Chosen outer, int position) {
    return ((Result.Nested) outer.results().get(position)).chosen();
  }

  /** Returns the first failing read that the probe has reached; null if there is none. */
  @Nullable RangeRequest reached() {
    return reached.isEmpty() ? null : reached.getFirst();
  }

  /** Returns the transaction within the further conditions. */
  OrderedTransaction guarded() {
    OrderedTransaction outer = transaction;
    for (Decision decision : required.reversed()) {
      List<Operation> inner = List.of(new Operation.Nested(outer));
      outer =
          decision.holds()
              ? outer.with(decision.conditions(), inner, List.of())
              : outer.with(decision.conditions(), List.of(), inner);
    }
    return outer;
  }

  /** Returns the original's part of the result of {@link #guarded}; null if nothing has run. */
  @Nullable Chosen unwrap(Chosen result) {
    Chosen level = result;
    for (Decision decision : required) {
      if (level.succeeded() != decision.holds()) {
        return null;
      }
      level = inner(level, 0);
    }
    return level;
  }
}
