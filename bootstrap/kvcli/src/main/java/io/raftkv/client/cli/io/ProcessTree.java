package io.raftkv.client.cli.io;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A command and all processes that it has started, directly or not. Without a {@link Subreaper},
 * the tree misses a process whose parent ends before the next call of {@link #isAlive}. Not
 * thread-safe; only one tree may exist at a time.
 */
public final class ProcessTree implements AutoCloseable {
  private final @Nullable Subreaper subreaper;

  /** The descendants from before the command, which a shell leaves behind at {@code exec kvcli}. */
  private final Set<ProcessHandle> unrelated =
      ProcessHandle.current().descendants().collect(Collectors.toSet());

  private final Process command;
  private final Set<ProcessHandle> members = new LinkedHashSet<>(); // parents first

  private ProcessTree(ProcessBuilder builder, @Nullable Subreaper subreaper) throws IOException {
    this.subreaper = subreaper;
    this.command = builder.start();
  }

  public static ProcessTree start(ProcessBuilder builder) throws IOException {
    Subreaper subreaper = Subreaper.begin();
    try {
      return new ProcessTree(builder, subreaper);
    } catch (IOException e) {
      if (subreaper != null) {
        subreaper.close();
      }
      throw e;
    }
  }

  /** Returns the process that was started first. */
  public Process command() {
    return command;
  }

  /** Looks for new and ended processes, and returns whether any may still run. */
  public boolean isAlive() {
    boolean commandRuns = command.isAlive();
    // A child stays in this list until it is reaped, and its orphans are in the next list. So an
    // empty list proves the end, even of processes that start others and end during the search.
    List<ProcessHandle> children =
        ProcessHandle.current().children().filter(child -> !unrelated.contains(child)).toList();
    for (ProcessHandle child : children) {
      // The JDK reaps the command, and would lose its exit code otherwise.
      if (subreaper != null && !(commandRuns && child.pid() == command.pid())) {
        subreaper.reap(child);
      }
    }
    members.addAll(children);
    members.removeIf(member -> !member.isAlive());
    for (ProcessHandle member : List.copyOf(members)) {
      if (member.parent().filter(members::contains).isEmpty()) {
        member.descendants().forEach(members::add);
      }
    }
    return commandRuns || !children.isEmpty() || !members.isEmpty();
  }

  /** Returns the ids of the processes that {@link #isAlive} has found. */
  public List<Long> ids() {
    return members.stream().map(ProcessHandle::pid).toList();
  }

  /** Sends SIGTERM to all processes. Parents get it first, so that no script goes on. */
  public void terminate() {
    if (isAlive()) {
      members.forEach(ProcessHandle::destroy);
    }
  }

  /** Sends SIGKILL to all processes that {@link #isAlive} has found. */
  public void kill() {
    members.forEach(ProcessHandle::destroyForcibly);
  }

  @Override
  public void close() {
    if (subreaper != null) {
      subreaper.close();
    }
  }
}
