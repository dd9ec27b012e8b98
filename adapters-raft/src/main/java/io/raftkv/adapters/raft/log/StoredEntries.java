package io.raftkv.adapters.raft.log;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.BatchCipher;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Converts entries between the form that nodes send and the form that this node stores. Ratis only
 * ever sees the stored form, so all that it writes is encrypted. Nodes need not share a key, and
 * can switch encryption one after the other. Thread-safe.
 */
public final class StoredEntries {
  private final BatchCipher cipher;

  /** Creates a converter with the keys of this node. */
  public StoredEntries(BatchCipher cipher) {
    this.cipher = cipher;
  }

  /** Returns the leader's request with the entries as this node stores them. */
  public AppendEntriesRequestProto toStore(AppendEntriesRequestProto request) {
    if (!cipher.encrypts() || request.getEntriesCount() == 0) {
      return request;
    }
    AppendEntriesRequestProto.Builder stored = request.toBuilder();
    for (int i = 0; i < request.getEntriesCount(); i++) {
      LogEntryProto entry = request.getEntries(i);
      if (entry.hasStateMachineLogEntry()) {
        stored.setEntries(i, with(entry, cipher.encrypt(batchOf(entry))));
      }
    }
    return stored.build();
  }

  /**
   * Returns the request with plain entries, for a follower.
   *
   * @throws IOException if an entry of this node's log cannot be decrypted
   */
  public AppendEntriesRequestProto toSend(AppendEntriesRequestProto request) throws IOException {
    AppendEntriesRequestProto.Builder plain = null;
    for (int i = 0; i < request.getEntriesCount(); i++) {
      LogEntryProto entry = request.getEntries(i);
      ByteBuffer stored = batchOf(entry);
      if (cipher.isEncrypted(stored)) {
        plain = plain == null ? request.toBuilder() : plain;
        try {
          plain.setEntries(i, with(entry, cipher.decrypt(stored)));
        } catch (MalformedBytesException e) {
          throw new IOException("entry " + entry.getIndex() + ": " + e.getMessage(), e);
        }
      }
    }
    return plain == null ? request : plain.build();
  }

  /** Returns the batch in the entry; no bytes for an entry of Ratis's own. */
  static ByteBuffer batchOf(LogEntryProto entry) {
    return entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
  }

  /** Returns the entry with another form of its batch, which nobody may change afterwards. */
  static LogEntryProto with(LogEntryProto entry, ByteBuffer batch) {
    return entry.toBuilder()
        .setStateMachineLogEntry(
            entry.getStateMachineLogEntry().toBuilder()
                .setLogData(UnsafeByteOperations.unsafeWrap(batch)))
        .build();
  }
}
