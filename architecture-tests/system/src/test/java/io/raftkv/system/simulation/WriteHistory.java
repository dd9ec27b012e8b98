package io.raftkv.system.simulation;

import io.raftkv.application.port.log.AppendReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.LogEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares the replies to writes with the entries that the nodes apply. Each write differs from all
 * others. Thread-safe.
 */
final class WriteHistory {
  private final Trace trace;
  private final Map<Long, List<Command>> entries = new HashMap<>(); // by index
  private final Map<Command, Long> indexes = new HashMap<>();
  private final Set<Command> refused = new HashSet<>();

  WriteHistory(Trace trace) {
    this.trace = trace;
  }

  synchronized void applied(String node, LogEntry entry) {
    List<Command> writes = entry.batch().commands();
    if (!entries.computeIfAbsent(entry.index(), _ -> writes).equals(writes)) {
      trace.fail("a committed entry has changed: " + node + " applies another at " + entry.index());
    }
    if (Set.copyOf(writes).size() < writes.size()) {
      trace.fail("a write is applied twice: " + node + " repeats it in entry " + entry.index());
    }
    writes.forEach(write -> committed(write, entry.index(), node + " applies"));
  }

  synchronized void replied(Command write, AppendReply reply) {
    if (reply instanceof AppendReply.Applied applied) {
      trace.count(Event.WRITE_ACKNOWLEDGED);
      committed(write, applied.index(), "a client was told of");
    } else if (reply instanceof AppendReply.Refused) {
      refused.add(write);
      checkNotBoth(write);
    }
  }

  private void committed(Command write, long index, String witness) {
    if (!entries.getOrDefault(index, List.of()).contains(write)) {
      trace.fail("a committed entry has changed: " + witness + " another write at " + index);
    }
    long first = indexes.computeIfAbsent(write, _ -> index);
    if (first != index) {
      trace.fail("a write is applied twice: " + witness + " entry " + first + " again at " + index);
    }
    checkNotBoth(write);
  }

  private void checkNotBoth(Command write) {
    if (refused.contains(write) && indexes.containsKey(write)) {
      trace.fail("a refused write is applied, at " + indexes.get(write));
    }
  }

  /** Returns the number of writes that were acknowledged, or applied by any node. */
  synchronized int committedWrites() {
    return indexes.size();
  }

  /** Returns the number of entries with such writes. */
  synchronized int committedEntries() {
    return entries.size();
  }
}
