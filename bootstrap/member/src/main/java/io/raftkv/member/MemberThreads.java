package io.raftkv.member;

import io.raftkv.member.server.Server;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.LogManager;

/**
 * The threads of all members of a program. Members share some of them, so an error that ends any
 * thread concerns all members. Thread-safe.
 */
final class MemberThreads extends ThreadGroup {
  static final MemberThreads ALL = new MemberThreads();

  /** The time for the shared threads to end, which they do once they are idle. */
  private static final Duration END_TIMEOUT = Duration.ofSeconds(5);

  private final List<Consumer<Throwable>> members = new CopyOnWriteArrayList<>();

  private MemberThreads() {
    super("raftkv");
    startThreadsOfJdk();
  }

  /**
   * The JDK's timer and the shutdown hook of its logging last for ever. They would keep the group
   * and the class loader of the thread that first uses them, and so a redeployed program's classes.
   */
  private static void startThreadsOfJdk() {
    Thread thread = Thread.currentThread();
    ClassLoader own = thread.getContextClassLoader();
    thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
    try {
      var _ = ForkJoinPool.commonPool().schedule(() -> {}, 0, TimeUnit.SECONDS);
    } finally {
      thread.setContextClassLoader(own);
    }
    var _ = LogManager.getLogManager();
  }

  /** Adds a member, which is told of each error. It must allocate nothing for that. */
  void add(Consumer<Throwable> member) {
    members.add(member);
  }

  /** Removes a member. If it was the last one, waits for the end of the server's threads. */
  void remove(Consumer<Throwable> member, Server server) throws InterruptedException {
    members.remove(member);
    long end = System.nanoTime() + END_TIMEOUT.toNanos();
    for (Thread thread : platformThreads()) {
      if (members.isEmpty() && server.owns(thread)) {
        var _ = thread.join(Duration.ofNanos(end - System.nanoTime()));
      }
    }
  }

  private List<Thread> platformThreads() {
    ThreadGroup root = this;
    while (root.getParent() != null) {
      root = root.getParent();
    }
    Thread[] threads = new Thread[2 * root.activeCount()];
    return Arrays.asList(threads).subList(0, root.enumerate(threads));
  }

  @Override
  @SuppressWarnings("ForLoopReplaceableByForEach") // there may be no memory for an iterator
  public void uncaughtException(Thread thread, Throwable error) {
    if (error instanceof Error) {
      for (int i = 0; i < members.size(); i++) {
        members.get(i).accept(error);
      }
    }
    super.uncaughtException(thread, error); // the program's handler may log it, or end the process
  }

  /** Starts a thread of this group, which takes over no values from the program's thread. */
  Thread start(String name, Runnable task) {
    return Thread.ofPlatform()
        .group(this)
        .name(name)
        .daemon()
        .inheritInheritableThreadLocals(false)
        .start(task);
  }

  /** Runs the step on a thread of this group, which no interrupt of the caller reaches. Blocks. */
  <T> T call(String name, Supplier<T> step) {
    try {
      return CompletableFuture.supplyAsync(step, task -> start(name, task)).join();
    } catch (CompletionException e) {
      switch (Objects.requireNonNull(e.getCause())) {
        case RuntimeException thrown -> throw thrown;
        case Error thrown -> throw thrown;
        default -> throw e;
      }
    }
  }
}
