package io.raftkv.member;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvClientBuilder;
import io.raftkv.member.server.Server;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A member of a cluster inside this process. It opens only the port for its peers, unless its
 * settings ask for more. Thread-safe.
 *
 * <pre>{@code
 * try (RaftKvMember member =
 *     RaftKvMember.builder("a", Path.of("data"))
 *         .members("a=10.0.0.1:7000,b=10.0.0.2:7000,c=10.0.0.3:7000")
 *         .start()) {
 *   member.ready().join();
 *   member.client().put("greeting", "hello");
 * }
 * }</pre>
 */
public final class RaftKvMember implements AutoCloseable {
  /** Longer than a stop takes while the disk works. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  /** Far longer than a working node takes to tell its health. */
  private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

  private static @Nullable Server loaded; // guarded by the class

  private final String name;
  private final MemberRun run;
  private final MemberMonitor monitor;
  private final MemberDirectory directory;
  private final Thread following;
  private final List<Runnable> onClose = new CopyOnWriteArrayList<>();
  private @Nullable RaftKvClient client; // guarded by this
  private boolean isClosed; // guarded by this

  private RaftKvMember(
      String name, MemberRun run, MemberMonitor monitor, MemberDirectory directory) {
    this.directory = directory;
    this.name = name;
    this.run = run;
    this.monitor = monitor;
    following = MemberThreads.ALL.start("raftkv-member", () -> monitor.follow(run));
  }

  /**
   * Returns a builder.
   *
   * @param name the member's name in its cluster: 1 to 64 letters, digits, dots, dashes or
   *     underscores
   * @param directory the place of its data, which must outlast the process
   */
  public static MemberBuilder builder(String name, Path directory) {
    return new MemberBuilder(name, Objects.requireNonNull(directory, "directory"));
  }

  /**
   * Returns the builder of a member for tests. That member is a cluster of its own on a free port,
   * and its data end with it.
   */
  public static MemberBuilder temporary() {
    return new MemberBuilder("temporary", null).members("temporary=127.0.0.1:0");
  }

  static synchronized Server server() {
    if (loaded == null) {
      loaded = Server.forService();
    }
    return loaded;
  }

  static RaftKvMember start(
      String name,
      List<String> flags,
      Consumer<RaftKvClientBuilder> setUp,
      MemberDirectory directory) {
    Server server = server();
    MemberMonitor monitor = new MemberMonitor(threadsOfCaller(), SILENCE_MAX);
    MemberThreads.ALL.add(monitor);
    RaftKvMember member = null;
    boolean hasStarted = false;
    try {
      MemberRun run =
          MemberThreads.ALL.call(
              "raftkv-start", () -> server.start("MemberNode", MemberRun.class, flags));
      member = new RaftKvMember(name, run, monitor, directory);
      member.openClient(setUp);
      hasStarted = true;
      return member;
    } finally {
      if (member == null) {
        awaitEnd(monitor, null);
      } else if (!hasStarted) {
        member.close();
      }
    }
  }

  /** Returns new threads for the program's callbacks, with the class loader of this thread. */
  private static Executor threadsOfCaller() {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    ThreadGroup group = MemberThreads.ALL.getParent();
    return task -> {
      Thread thread =
          Thread.ofPlatform().group(group).name("raftkv-member-callback").daemon().unstarted(task);
      thread.setContextClassLoader(loader);
      thread.start();
    };
  }

  private synchronized void openClient(Consumer<RaftKvClientBuilder> setUp) {
    RaftKvClientBuilder builder = clientBuilder();
    setUp.accept(builder);
    client = builder.build();
  }

  /** Returns the member's name in its cluster. */
  public String name() {
    return name;
  }

  /**
   * Returns the client that calls this member within the process. All callers share it; the member
   * closes it.
   *
   * @throws IllegalStateException if the member is closed
   */
  public synchronized RaftKvClient client() {
    if (client == null) {
      throw new IllegalStateException("the member " + name + " is closed");
    }
    return client;
  }

  /** Returns a builder of a further client of this member, which the caller closes. */
  public RaftKvClientBuilder clientBuilder() {
    return clientBuilder(RaftKvClient.builder());
  }

  /** Directs a builder to this member, and returns it. Its endpoints and TLS lose their effect. */
  public RaftKvClientBuilder clientBuilder(RaftKvClientBuilder builder) {
    return builder.local(run.transport(), () -> health().message());
  }

  /**
   * Returns a future that completes when the member is first ready: it has a leader, and has caught
   * up. It fails if the member fails, is closed, or is left out of its cluster before.
   */
  public CompletableFuture<Void> ready() {
    return monitor.ready();
  }

  /** Returns the member's health, which is checked twice a second. Does not block. */
  public MemberHealth health() {
    return monitor.health();
  }

  /**
   * Returns a future that completes when only a restart of the process helps. The member then stops
   * itself, so that the others go on without it. The future fails if the member is closed before.
   */
  public CompletableFuture<MemberHealth> failure() {
    return monitor.failure();
  }

  MemberRun run() {
    return run;
  }

  void onClose(Runnable step) {
    onClose.add(step);
  }

  /**
   * Closes the shared client, hands over the leadership, and ends the member's threads. Blocks for
   * about two seconds, even in an interrupted thread. If a failure has left threads that cannot
   * end, it gives up after about twenty. Idempotent.
   */
  @Override
  public void close() {
    RaftKvClient shared;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
      shared = client;
      client = null;
    }
    if (shared != null) {
      shared.close();
    }
    onClose.forEach(Runnable::run);
    monitor.close();
    LockSupport.unpark(following);
    awaitEnd(monitor, following);
    directory.release();
  }

  private static void awaitEnd(MemberMonitor monitor, @Nullable Thread stopping) {
    boolean isInterrupted = Thread.interrupted();
    try {
      try {
        if (stopping != null) {
          var _ = stopping.join(STOP_TIMEOUT);
        }
      } finally {
        MemberThreads.ALL.remove(monitor, server());
      }
    } catch (InterruptedException again) {
      isInterrupted = true; // the stop goes on without this thread
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
