package io.raftkv.client.cli.io;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/**
 * The role of a child subreaper in Linux. A descendant whose parent ends becomes a child of this
 * process, not of init, so it can still be found. A process group would also keep descendants
 * together, but it takes the terminal from them, and they can leave it.
 */
final class Subreaper implements AutoCloseable {
  private static final int PR_SET_CHILD_SUBREAPER = 36;
  private static final int WNOHANG = 1;

  private final MethodHandle prctl =
      function(
          "prctl",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
          Linker.Option.firstVariadicArg(1));
  private final MethodHandle waitpid =
      function("waitpid", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));

  private Subreaper() {}

  /** Makes this process a subreaper until {@link #close}. Returns null if the system has none. */
  static @Nullable Subreaper begin() {
    if (!"Linux".equals(System.getProperty("os.name"))) {
      return null;
    }
    try {
      Subreaper subreaper = new Subreaper();
      return subreaper.set(1) ? subreaper : null;
    } catch (UnsupportedOperationException | IllegalCallerException noNativeCalls) {
      return null;
    }
  }

  @SuppressWarnings("restricted") // the JDK has no other way to these two system calls
  private static MethodHandle function(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
  }

  private boolean set(long value) {
    try {
      return (int) prctl.invokeExact(PR_SET_CHILD_SUBREAPER, value, 0L, 0L, 0L) == 0;
    } catch (Throwable e) {
      throw new IllegalStateException("prctl could not be called", e);
    }
  }

  /** Removes an adopted child from the process table if it has ended. Does not block. */
  void reap(ProcessHandle child) {
    try {
      var _ = (int) waitpid.invokeExact((int) child.pid(), MemorySegment.NULL, WNOHANG);
    } catch (Throwable e) {
      throw new IllegalStateException("waitpid could not be called", e);
    }
  }

  @Override
  public void close() {
    var _ = set(0);
  }
}
