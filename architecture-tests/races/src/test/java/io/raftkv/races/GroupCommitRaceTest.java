package io.raftkv.races;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Races between the callers of group commit, the log's thread and the timer. */
final class GroupCommitRaceTest {
  private static final int DEPTH = 2;
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  @Test
  void eachCommandIsAppendedOnceAndInItsCallersOrder() {
    Race.explore(
        50,
        () -> {
          Node node = new Node();
          node.submit(1);
          Race.run(
              () -> {
                node.submit(2);
                node.submit(3);
              },
              node.log::completeAll,
              () -> node.submit(4));
          node.assertRepliesMatchLog();
          assertEquals(4, node.log.ids.size());
          assertTrue(node.log.ids.indexOf(2L) < node.log.ids.indexOf(3L));
        });
  }

  @Test
  void aCommandThatArrivesWhileTheLogBecomesIdleIsSent() {
    Race.explore(
        50,
        () -> {
          Node node = new Node();
          node.submit(1);
          Race.run(node.log::completeAll, () -> node.submit(2));
          node.assertRepliesMatchLog();
          assertEquals(List.of(1L, 2L), node.log.ids);
        });
  }

  @Test
  void aRefusedCommandIsNeverAppended() {
    Race.explore(
        50,
        () -> {
          Node node = new Node();
          node.submit(1);
          node.submit(2);
          node.nanos = DEADLINE.toNanos();
          Race.run(
              () -> {
                node.commit.abandonOverdue();
                node.commit.close();
              },
              node.log::completeAll,
              () -> node.submit(3));
          node.assertRepliesMatchLog();
        });
  }

  /** Group commit with its log, and the replies by the ids of their commands. */
  private static final class Node {
    final HeldLog log = new HeldLog();
    volatile long nanos;
    final GroupCommit commit =
        new GroupCommit(
            log,
            new CommitOptions(true, 2, 10_000, Duration.ofMillis(10), 10, 100_000, DEADLINE),
            InstantSource.fixed(Instant.EPOCH),
            () -> nanos);
    private final Map<Long, CompletableFuture<WriteReply>> replies = new TreeMap<>();

    void submit(long id) {
      CompletableFuture<WriteReply> reply = commit.submit(new Command.SetStoreId(id));
      synchronized (this) {
        replies.put(id, reply);
      }
    }

    void assertRepliesMatchLog() {
      log.completeAll();
      replies.forEach(
          (id, reply) -> {
            assertTrue(reply.isDone(), "a caller waits although the log is idle");
            assertEquals(!(reply.join() instanceof WriteReply.Refused), log.ids.contains(id));
            assertEquals(log.ids.indexOf(id), log.ids.lastIndexOf(id), "appended twice");
            if (reply.join() instanceof WriteReply.Applied(Outcome outcome)) {
              assertEquals(new Outcome.StoreIdSet(id), outcome);
            }
          });
    }
  }

  /** A log that replies when the test says so. Each outcome has the id of its command. */
  private static final class HeldLog implements ReplicatedLog {
    final List<Long> ids = new ArrayList<>();
    private final Queue<Runnable> held = new ArrayDeque<>();

    @Override
    public synchronized CompletableFuture<AppendReply> append(CommandBatch batch) {
      if (held.size() == DEPTH) {
        throw new IllegalStateException("too many batches are in progress");
      }
      List<Outcome> outcomes = new ArrayList<>();
      for (Command command : batch.commands()) {
        ids.add(((Command.SetStoreId) command).id());
        outcomes.add(new Outcome.StoreIdSet(ids.getLast()));
      }
      AppendReply applied = new AppendReply.Applied(ids.size(), outcomes);
      CompletableFuture<AppendReply> reply = new CompletableFuture<>();
      held.add(() -> reply.complete(applied));
      return reply;
    }

    void completeAll() {
      for (Runnable next = next(); next != null; next = next()) {
        next.run();
      }
    }

    private synchronized @Nullable Runnable next() {
      return held.poll();
    }

    @Override
    public int pipelineDepth() {
      return DEPTH;
    }

    @Override
    public @Nullable Refusal unavailableReason() {
      return null;
    }

    @Override
    public LogStart start(ReplicatedState state) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<SnapshotReply> snapshot() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
