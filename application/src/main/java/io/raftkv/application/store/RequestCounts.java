package io.raftkv.application.store;

import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TxnTree;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Counts the reads and changes of keys since the start. Thread-safe. */
final class RequestCounts {
  final LongAdder gets = new LongAdder();
  final LongAdder puts = new LongAdder();
  final LongAdder deletes = new LongAdder();

  /** The writes that were refused because the store was full. */
  final LongAdder refusedForRoom = new LongAdder();

  void add(List<Command.Change> changes) {
    for (Command.Change change : changes) {
      switch (change) {
        case Command.Put _ -> puts.increment();
        case Command.Delete _ -> deletes.increment();
      }
    }
  }

  void add(TxnTree tree, Outcome.OrderedTxnApplied applied) {
    Iterator<Long> effects = applied.effects().iterator();
    for (TxnTree.Write write : tree.chosen(applied.path())) {
      long effect = effects.next();
      if (write instanceof TxnTree.Write.Delete) {
        deletes.add(effect);
      } else {
        puts.increment();
      }
    }
  }

  /** Counts the deleted keys, and returns the reply. */
  RangeDeletionReply counted(RangeDeletionReply reply) {
    switch (reply) {
      case RangeDeletionReply.Done done -> deletes.add(done.keys());
      case RangeDeletionReply.Stopped stopped -> deletes.add(stopped.keys());
    }
    return reply;
  }
}
