package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.mockito.Mockito.mock;

import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.application.port.Stored;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.SyncedFiles;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the flush mark claims no entry that the disk has refused. */
final class FailedSyncTest extends ReplicaTestCase {
  /** The name of the method of a segment's channel that fails. */
  private volatile String failing = "";

  /** Else the next start would take the entry for an acknowledged one that is lost. */
  @ParameterizedTest
  @ValueSource(strings = {"write", "force"})
  void theMarkStaysAtTheLastEntryOnDisk(String method) throws Exception {
    CodeInjectionForTesting.put(
        SyncedFiles.OPENED,
        (file, _, arguments) -> file.toString().contains("log_inprogress") && wrap(arguments[0]));
    try (Replica _ = create(Duration.ofHours(1))) {
      assertEquals(AppendResult.SUCCESS, send(append(1).addEntries(first(1))));
      failing = method;
      var next =
          append(1)
              .setPreviousLog(TermIndexProto.newBuilder().setTerm(1))
              .addEntries(first(1).setIndex(1));
      assertThrows(ExecutionException.class, () -> send(next));
    }
    Stored.Valid<?> mark =
        assertInstanceOf(
            Stored.Valid.class, FlushMark.read(folder.resolve(group.getUuid().toString())));
    assertEquals(0, assertInstanceOf(FlushMark.Content.class, mark.content()).flushed().index());
  }

  @SuppressWarnings("unchecked") // injection points have no types
  private boolean wrap(Object opened) {
    var channel = (AtomicReference<FileChannel>) opened;
    FileChannel real = channel.get();
    channel.set(
        mock(
            FileChannel.class,
            call -> {
              if (call.getMethod().getName().equals(failing)) {
                throw new IOException("Input/output error");
              }
              return call.getMethod().invoke(real, call.getArguments());
            }));
    return true;
  }
}
