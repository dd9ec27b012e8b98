package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.codec.HistoryBlockCodec;
import io.raftkv.domain.history.HistoryCodec;
import io.raftkv.domain.history.HistoryPart;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.snapshot.StateCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks a state, and also decodes the blocks and pages of its history, one at a time. For one use.
 */
public abstract class HistoryCheck extends StateCheck {
  private final HistoryCodec codec = new HistoryBlockCodec(null);
  private final List<HistoryPart.Attachment> attachments = new ArrayList<>();
  private Mark end = Mark.beginning(0, 0, 0);

  /** Returns whether to read the value of this block, attachment or page. */
  protected abstract boolean isWanted(HistoryPart part);

  /** Works as {@link SnapshotValues.Damage#found}. */
  protected abstract void damaged(String what, String why);

  /** Receives the records of a sound block, and the size in which it is stored. */
  protected void decoded(List<HistoryRecord> records, int bytes) {}

  @Override
  public final void add(HistoryPart part) {
    switch (part) {
      case HistoryPart.Beginning beginning -> end = beginning.first();
      case HistoryPart.Attachment attachment -> attachments.add(attachment);
      case HistoryPart.Block block -> check(block);
      case HistoryPart.Page page -> read(page, "a page of the history's index", codec::entries);
      case HistoryPart.Transfer _, HistoryPart.Segment _ -> {}
    }
  }

  private void check(HistoryPart.Block block) {
    Mark to = block.to();
    long first = Math.min(to.revision(), end.revision() + (end.left() == 0 ? 1 : 0));
    String revisions = "the history of the revisions " + first + " to " + to.revision();
    List<HistoryRecord> records = new ArrayList<>();
    read(block, revisions, value -> records.addAll(codec.records(value, end, to)));
    if (!records.isEmpty()) {
      decoded(records, block.value().size());
    }
    for (HistoryPart.Attachment attachment : attachments) {
      Key key = keyAt(end.position() + attachment.offset(), records);
      read(
          attachment,
          key == null ? "an old value in " + revisions : SnapshotValues.describe(key, true),
          Value::inMemory);
    }
    attachments.clear();
    end = to;
  }

  private static @Nullable Key keyAt(long position, List<HistoryRecord> records) {
    for (HistoryRecord record : records) {
      long offset = position - record.from().position();
      if (offset >= 0 && offset < record.changes().changes().size()) {
        return record.changes().changes().get((int) offset).key();
      }
    }
    return null;
  }

  private void read(HistoryPart part, String what, Function<Value, ?> reader) {
    if (!isWanted(part)) {
      return;
    }
    Value value = Objects.requireNonNull(part.value());
    if (value.size() == 0) {
      damaged(what, "a part of a snapshot was damaged at the node that sent it");
      return;
    }
    try {
      var _ = reader.apply(value);
    } catch (UnreadableValueException e) {
      damaged(what, String.valueOf(e.getMessage()));
    }
  }
}
