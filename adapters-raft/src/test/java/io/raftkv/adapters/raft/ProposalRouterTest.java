package io.raftkv.adapters.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContexts;
import io.raftkv.adapters.raft.options.BatchLimits;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.adapters.raft.replica.Submitted;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.budget.SharedLimit;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ProposalRouterTest {
  private final CompletableFuture<Submitted> inLog = new CompletableFuture<>();

  /** Returns the router of the first group's leader, where each batch takes 600 of 1,000 bytes. */
  private ProposalRouter leader() {
    ReplicaInfo info = mock();
    when(info.leads()).thenReturn(true);
    CurrentReplica current = mock();
    when(current.info()).thenReturn(info);
    Replica replica = mock();
    when(current.get()).thenReturn(replica);
    when(replica.submit(any(), any())).thenReturn(inLog);
    BatchCodec codec = mock();
    when(codec.encode(any())).thenAnswer(_ -> ByteBuffer.allocate(600));
    Duration time = Duration.ofSeconds(1);
    RaftOptions options =
        new RaftOptions(
            "",
            Path.of(""),
            Path.of(""),
            mock(),
            new StartMode.Join(),
            time,
            time,
            time,
            16 << 20,
            BatchLimits.DEFAULT);
    return new ProposalRouter(
        GroupContexts.of(current, options),
        codec,
        mock(),
        StoreClock.trusting("n1", () -> Instant.EPOCH, System::nanoTime),
        new SharedLimit(1_000));
  }

  @Test
  void batchesAreRefusedWhileTheLogBlocksAndManyBytesWait() {
    ProposalRouter router = leader();
    CommandBatch batch = new CommandBatch(0, List.of(new Command.Compact(1)));
    assertFalse(router.append(batch, List.of()).isDone());
    assertFalse(router.append(batch, List.of()).isDone());
    assertEquals(
        new AppendReply.Refused(Refusal.OVERLOADED), router.append(batch, List.of()).join());

    inLog.complete(new Submitted.Unknown("lost"));
    assertEquals(new AppendReply.Unknown("lost"), router.append(batch, List.of()).join());
  }
}
