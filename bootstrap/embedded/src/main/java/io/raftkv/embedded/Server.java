package io.raftkv.embedded;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The calls into the server's classes, which are loaded once for all nodes. Thread-safe. */
final class Server {
  private static final String PACKAGE = "io.raftkv.bootstrap.inprocess.";

  private static @Nullable Server loaded; // guarded by the class

  private final ClassLoader loader;

  private Server(ClassLoader loader) {
    this.loader = loader;
  }

  static synchronized Server get() {
    if (loaded == null) {
      loaded = load();
    }
    return loaded;
  }

  private static Server load() {
    try (InputStream archive = Server.class.getResourceAsStream("/META-INF/raftkv/server.zip")) {
      if (archive == null) {
        return new Server(ServerLoader.PROGRAM); // RaftKV's own build or IDE, which has no jars yet
      }
      Server server = new Server(new ServerLoader(archive));
      if (ServerLoader.programHasLog4j()) {
        server.forwardLog();
      }
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException("the server cannot be unpacked into java.io.tmpdir: " + e, e);
    }
  }

  private void forwardLog() {
    Map<String, System.Logger> known = new ConcurrentHashMap<>();
    Function<String, System.Logger> loggers =
        name -> known.computeIfAbsent(name, ProgramLogger::named);
    var _ = loggers.apply("io.raftkv"); // Log4j looks for its files by this thread's class loader
    call(() -> type("ForwardedLog").getMethod("to", Function.class).invoke(null, loggers));
  }

  /** Starts a node, and blocks until it has read its data. */
  NodeRun start(
      List<String> flags, Map<Class<?>, UnaryOperator<Object>> adapters, boolean sharesClock) {
    Object node =
        call(
            () ->
                type("InProcessNode")
                    .getMethod("start", List.class, Map.class, boolean.class)
                    .invoke(null, flags, adapters, sharesClock));
    InvocationHandler calls =
        (_, method, _) ->
            call(() -> type("InProcessNode").getMethod(method.getName()).invoke(node));
    return (NodeRun)
        Proxy.newProxyInstance(ServerLoader.PROGRAM, new Class<?>[] {NodeRun.class}, calls);
  }

  private Class<?> type(String name) throws ClassNotFoundException {
    return loader.loadClass(PACKAGE + name);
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
      throw new IllegalStateException(
          "raftkv-embedded lacks its server; use the jar as it was built", e);
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
