package io.raftkv.races;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.jetbrains.lincheck.Lincheck;
import org.jetbrains.lincheck.jvm.agent.InstrumentationMode;
import org.jetbrains.lincheck.jvm.agent.LincheckInstrumentation;
import org.jetbrains.lincheck.util.AnalysisSectionsKt;
import org.jspecify.annotations.Nullable;

/**
 * Threads that race with the thread that starts them, under Lincheck's model checker.
 *
 * <p>Lincheck runs one thread at a time, and may switch at each access to shared memory. It first
 * tries all interleavings that interrupt the scenario's own thread once, then samples those with
 * two switches. So a scenario is short, and does the most delicate work on its own thread. The
 * order of the interleavings is the same in each run.
 *
 * <p>Lincheck's clock stands still. Its memory is sequentially consistent, so it cannot find a
 * missing {@code volatile}.
 */
public final class Race {
  static {
    // Lincheck would rewrite all classes anew for each scenario, which takes a second.
    LincheckInstrumentation agent = LincheckInstrumentation.INSTANCE;
    agent.attachJavaAgentStatically(ByteBuddyAgent.install());
    agent.install(InstrumentationMode.MODEL_CHECKING);
    // It now leaves these classes alone. It uses them itself, and is much slower if it traces them.
    agent
        .getInstrumentedClasses()
        .addAll(List.of("java.util.ArrayList", "java.util.HashMap", "java.util.LinkedHashMap"));
  }

  private final List<Racer> racers = new ArrayList<>();

  /**
   * Runs the scenario in that many interleavings, or in {@code -Draftkv.interleavings}.
   *
   * @throws AssertionError with the steps of all threads, if the scenario throws or hangs
   */
  public static void explore(int interleavings, Runnable scenario) {
    Lincheck.runConcurrentTest(Integer.getInteger("raftkv.interleavings", interleavings), scenario);
  }

  /** Makes Lincheck interrupt these classes. It overlooks those that only untraced steps create. */
  public static void trace(Class<?>... types) {
    for (Class<?> type : types) {
      LincheckInstrumentation.INSTANCE.ensureClassHierarchyIsTransformed(type);
    }
  }

  /** Returns the result of a fake's step, which Lincheck neither traces nor interrupts. */
  public static <T> T untraced(Supplier<T> step) {
    return AnalysisSectionsKt.runInsideIgnoredSection(step::get);
  }

  /** Runs the first task on this thread and each other task on a new one, and waits for all. */
  public static void run(Runnable first, Runnable... others) {
    Race race = new Race();
    race.start(others);
    first.run();
    race.join();
  }

  /** Starts a thread for each task. */
  public void start(Runnable... tasks) {
    for (Runnable task : tasks) {
      racers.add(new Racer(task));
    }
    racers.forEach(Thread::start);
  }

  /** Waits for the threads that were started, and fails if one of them has failed. */
  public void join() {
    while (!racers.isEmpty()) {
      Racer racer = racers.removeLast();
      try {
        ((Thread) racer).join(); // Lincheck knows only this form of the call
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
      if (racer.failure != null) {
        throw new AssertionError(racer.failure);
      }
    }
  }

  /**
   * A thread that keeps its task and its failure. Lincheck does not see the task of a plain thread,
   * and would take the task's objects for unshared. It also ignores what such a thread throws.
   */
  private static final class Racer extends Thread {
    private final Runnable task;
    private @Nullable Throwable failure;

    Racer(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      try {
        task.run();
      } catch (RuntimeException | AssertionError e) {
        failure = e;
      }
    }
  }
}
