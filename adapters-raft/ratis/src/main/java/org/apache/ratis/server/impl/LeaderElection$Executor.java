package org.apache.ratis.server.impl;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.util.TimeDuration;

/**
 * The requests for votes of one round of an election. For the election's thread.
 *
 * <p>This class replaces a nested class of Ratis, and therefore has its name and constructor. A
 * candidate answers a better candidate or a leader only when its own election has stopped. Ratis
 * notices that it must stop only after the next vote, or after the timeout. Meanwhile the messages
 * of all groups on that connection wait. Here, the election checks every 50 ms.
 */
final class LeaderElection$Executor {
  private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long IDLE_SECONDS = 2;

  private static final ExecutorService THREADS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("raftkv-votes").daemon().factory());

  private final CompletionService<RequestVoteReplyProto> responses =
      new ExecutorCompletionService<>(THREADS);
  private final List<Future<?>> requests;

  LeaderElection$Executor(Object unusedName, int voters) {
    requests = new ArrayList<>(voters);
  }

  void submit(Callable<RequestVoteReplyProto> request) {
    requests.add(responses.submit(request));
  }

  /** Returns the next response. After null, the election calls again unless it is over. */
  Future<RequestVoteReplyProto> poll(TimeDuration timeLeft) throws InterruptedException {
    long nanos = Math.min(timeLeft.toLong(TimeUnit.NANOSECONDS), WAIT_NANOS_MAX);
    return responses.poll(nanos, TimeUnit.NANOSECONDS);
  }

  void shutdown() {
    requests.forEach(request -> request.cancel(true));
  }
}
