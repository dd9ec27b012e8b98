package io.raftkv.member.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The calls into the server's classes, which are loaded once for many nodes. Thread-safe. */
public final class Server {
  private static final String PACKAGE = "io.raftkv.bootstrap.inprocess.";

  private final ClassLoader loader;
  private final boolean hasAws;

  private Server(ClassLoader loader, boolean hasAws) {
    this.loader = loader;
    this.hasAws = hasAws;
  }

  /** Loads a server that writes to the program's log, whichever library that uses. */
  public static Server forService() {
    return load(List.of("io.raftkv.protocol.local.LocalTransport"), true);
  }

  /**
   * Loads a server that keeps its own Log4j if the program has none.
   *
   * @param shared the beginnings of the names of those classes that the program provides
   */
  public static Server forTests(List<String> shared) {
    List<String> all = new ArrayList<>(shared);
    if (!ProgramLogger.hasLog4j() && ProgramLogger.hasSlf4j()) {
      all.add("org.slf4j."); // Ratis needs only what all versions of SLF4J have
    }
    return load(all, ProgramLogger.hasLog4j());
  }

  private static Server load(List<String> shared, boolean forwardsLog) {
    try {
      PackedClasses own = PackedClasses.find(ServerLoader.PROGRAM, "server");
      if (own == null) { // RaftKV's own build or IDE, which has no jars yet
        return new Server(ServerLoader.PROGRAM, true);
      }
      PackedClasses aws = PackedClasses.find(ServerLoader.PROGRAM, "aws");
      List<PackedClasses> parts = aws == null ? List.of(own) : List.of(own, aws);
      Server server = new Server(new ServerLoader(parts, shared, !forwardsLog), aws != null);
      if (forwardsLog) {
        server.forwardLog();
      }
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException("the jar of raftkv-member cannot be read: " + e, e);
    }
  }

  private void forwardLog() {
    Map<String, System.Logger> known = new ConcurrentHashMap<>();
    Function<String, System.Logger> loggers =
        name -> known.computeIfAbsent(name, ProgramLogger::named);
    var _ = loggers.apply("io.raftkv"); // Log4j looks for its files by this thread's class loader
    call(() -> type("ForwardedLog").getMethod("to", Function.class).invoke(null, loggers));
  }

  /** Returns whether the libraries for S3 and AWS KMS are there. */
  public boolean hasAws() {
    return hasAws;
  }

  /** Returns whether the server has started the thread. */
  public boolean owns(Thread thread) {
    return loader instanceof ServerLoader && loader.equals(thread.getContextClassLoader());
  }

  /**
   * Calls the static method {@code start} of a class in the server's package for such nodes.
   *
   * @param methods an interface with methods of that class, by which the caller uses the result
   */
  public <T> T start(String className, Class<T> methods, Object... arguments) {
    Object node = call(() -> method(className, "start", arguments.length).invoke(null, arguments));
    Map<Method, Method> targets = new ConcurrentHashMap<>();
    InvocationHandler calls =
        (_, method, values) ->
            call(
                () ->
                    targets
                        .computeIfAbsent(
                            method,
                            _ -> method(className, method.getName(), method.getParameterCount()))
                        .invoke(node, values));
    return methods.cast(
        Proxy.newProxyInstance(methods.getClassLoader(), new Class<?>[] {methods}, calls));
  }

  private Method method(String className, String name, int parameters) {
    for (Method method : type(className).getMethods()) {
      if (method.getName().equals(name) && method.getParameterCount() == parameters) {
        return method;
      }
    }
    throw notAsBuilt(new NoSuchMethodException(className + "." + name));
  }

  private Class<?> type(String name) {
    try {
      return loader.loadClass(PACKAGE + name);
    } catch (ClassNotFoundException e) {
      throw notAsBuilt(e);
    }
  }

  private static IllegalStateException notAsBuilt(ReflectiveOperationException e) {
    return new IllegalStateException(
        "raftkv-member lacks its server; use the jar as it was built", e);
  }

  private interface Call {
    @Nullable Object run() throws ReflectiveOperationException;
  }

  /** Libraries find their parts by the thread's class loader, which new threads inherit. */
  private @Nullable Object call(Call call) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return call.run();
    } catch (InvocationTargetException e) {
      switch (e.getTargetException()) {
        case RuntimeException thrown -> throw thrown;
        case Error thrown -> throw thrown;
        default -> throw new IllegalStateException(e);
      }
    } catch (ReflectiveOperationException e) {
      throw notAsBuilt(e);
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
