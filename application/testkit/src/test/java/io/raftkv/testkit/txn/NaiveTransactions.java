package io.raftkv.testkit.txn;

import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.command.TxnTree.Lifetime;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A map that executes ordered transactions in the simplest way: one operation after the other, on
 * the map itself. Results are texts, so that they can be compared with those of a store.
 */
final class NaiveTransactions {
  /** A key's value and numbers. */
  record Entry(Value value, long version, long created, long written, long lease) {}

  TreeMap<Key, Entry> entries = new TreeMap<>();
  long revision;

  private TreeMap<Key, Entry> found = new TreeMap<>();
  private boolean changes;
  private boolean fails;

  /** Returns the results, or null if nothing was done. */
  @Nullable String run(OrderedTransaction transaction) {
    found = new TreeMap<>(entries);
    changes = false;
    fails = false;
    String results = list(transaction);
    if (fails) {
      entries = found;
      return null;
    }
    revision += changes ? 1 : 0;
    return results;
  }

  private String list(OrderedTransaction transaction) {
    boolean succeeded = transaction.conditions().stream().allMatch(this::holds);
    List<String> results = new ArrayList<>();
    for (Operation operation : transaction.chosen(succeeded)) {
      results.add(
          switch (operation) {
            case Operation.Nested(OrderedTransaction inner) -> list(inner);
            case Operation.Write(Write.Put(Command.Put put)) ->
                put(put.key(), put.value(), put.lease());
            case Operation.Write(Write.Rewrite(Key key, Value value, Lifetime lifetime)) -> {
              Entry old = entries.get(key);
              fails |= old == null;
              yield old == null
                  ? ""
                  : put(
                      key,
                      value == null ? old.value() : value,
                      lifetime == null ? old.lease() : lifetime.lease());
            }
            case Operation.Write(Write.Delete(KeyRange range)) -> {
              int before = entries.size();
              entries.keySet().removeIf(range::contains);
              changes |= entries.size() < before;
              yield "deleted " + (before - entries.size());
            }
            case Operation.Read read -> read(read);
          });
    }
    return succeeded + " " + results;
  }

  private String put(Key key, Value value, long lease) {
    Entry old = entries.get(key);
    changes = true;
    long now = revision + 1;
    Entry next =
        old == null
            ? new Entry(value, 1, now, now, lease)
            : new Entry(value, old.version() + 1, old.created(), now, lease);
    entries.put(key, next);
    return "version " + next.version();
  }

  private String read(Operation.Read read) {
    List<Map.Entry<Key, Entry>> all =
        (read.reverse() ? entries.descendingMap() : entries)
            .entrySet().stream().filter(entry -> read.range().contains(entry.getKey())).toList();
    List<String> shown =
        all.stream()
            .limit(read.limit())
            .map(entry -> text(entry.getKey(), entry.getValue()))
            .toList();
    return shown
        + " more "
        + (all.size() > read.limit())
        + " total "
        + (read.counts() ? all.size() : 0);
  }

  static String text(Key key, Entry entry) {
    return key.utf8()
        + "="
        + new String(entry.value().toByteArray(), java.nio.charset.StandardCharsets.UTF_8)
        + " "
        + entry.version()
        + " "
        + entry.created()
        + " "
        + entry.written()
        + " "
        + entry.lease();
  }

  private boolean holds(TxnTree.Condition condition) {
    List<Entry> compared =
        found.entrySet().stream()
            .filter(entry -> condition.range().contains(entry.getKey()))
            .map(Map.Entry::getValue)
            .toList();
    return compared.isEmpty()
        ? holds(condition, null)
        : compared.stream().allMatch(entry -> holds(condition, entry));
  }

  private static boolean holds(TxnTree.Condition condition, @Nullable Entry entry) {
    Comparison.Relation relation = condition.relation();
    return switch (condition.operand()) {
      case Comparison.Operand.Version(long version) ->
          relation.holds(Long.compare(entry == null ? 0 : entry.version(), version));
      case Comparison.Operand.CreateRevision(long created) ->
          relation.holds(Long.compare(entry == null ? 0 : entry.created(), created));
      case Comparison.Operand.ModRevision(long written) ->
          relation.holds(Long.compare(entry == null ? 0 : entry.written(), written));
      case Comparison.Operand.Content(Value value) ->
          entry != null && relation.holds(entry.value().compareTo(value));
      case Comparison.Operand.Lease(long lease) ->
          relation.holds(Long.compare(entry == null ? 0 : entry.lease(), lease));
    };
  }
}
