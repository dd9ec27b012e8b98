package io.raftkv.bootstrap;

import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.logging.LogSetup;
import io.raftkv.bootstrap.node.Node;
import io.raftkv.bootstrap.tls.TlsException;
import io.raftkv.bootstrap.tools.Tools;
import io.raftkv.bootstrap.wiring.NodeComponent;
import java.io.Console;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The entry point of the server, and of the offline tools if the first argument names one. Exit
 * codes: 0 for success, 1 if the server cannot run, 2 if the configuration or a TLS file is
 * invalid.
 */
public final class Main {
  private static final int CANNOT_RUN = 1;
  private static final int BAD_CONFIGURATION = 2;

  /** The optional first argument, before the server's flags. */
  private static final String SERVE = "serve";

  private Main() {}

  /** Runs the server until the process is stopped, or prints the text that was asked for. */
  public static void main(String[] arguments) {
    if (Tools.isMeant(arguments)) {
      ToolsMain.main(arguments);
      return;
    }
    boolean named = arguments.length > 0 && arguments[0].equals(SERVE);
    String[] flags = named ? Arrays.copyOfRange(arguments, 1, arguments.length) : arguments;
    switch (ConfigSource.load(flags, System.getenv(), onTerminal(), NodeVersion.current())) {
      case ConfigOutcome.Print(String text) -> print(System.out, text);
      case ConfigOutcome.Refused(String line) -> {
        print(System.err, "kvstore: " + line + System.lineSeparator());
        System.exit(BAD_CONFIGURATION);
      }
      case ConfigOutcome.Run(Configuration configuration) -> run(configuration);
    }
  }

  @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null again where there is no terminal
  private static boolean onTerminal() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }

  private static void print(PrintStream stream, String text) {
    stream.print(text);
    stream.flush();
  }

  private static void run(Configuration configuration) {
    NegativeDnsTtl.forgetSoon();
    // In TLS 1.2 a client could repeat the server's costly part of the handshake at will, and
    // change its identity within a connection. JSSE has only this switch against it.
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    LogSetup.apply(
        configuration.value(Settings.LOG_LEVEL), configuration.value(Settings.LOG_FORMAT));
    UncaughtExceptionPolicy exceptionPolicy = new UncaughtExceptionPolicy(CANNOT_RUN, System.err);
    Thread.setDefaultUncaughtExceptionHandler(exceptionPolicy);
    Path data = configuration.value(Settings.DATA_DIR);
    exceptionPolicy.starting(data);
    AtomicBoolean ending = new AtomicBoolean(); // set by the thread that ends the process
    try {
      Node node = NodeComponent.createNode(configuration);
      // Registered before the start, because the start may read a log for minutes.
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node, ending), "raftkv-stop"));
      node.guardHeap(exceptionPolicy);
      String reason = node.start();
      if (reason != null && ending.compareAndSet(false, true)) {
        exceptionPolicy.cannotStart(reason, CANNOT_RUN);
      }
    } catch (Throwable error) { // else threads that already run would keep a dead server alive
      if (ending.compareAndSet(false, true)) {
        exceptionPolicy.cannotStart(
            error, data, error instanceof TlsException ? BAD_CONFIGURATION : CANNOT_RUN);
      }
    }
    // Without HTTP, a node has only daemon threads while it takes no part in Raft.
    new Semaphore(0).acquireUninterruptibly();
  }

  /**
   * Stops the node and exits with 0. A JVM that a signal ends exits with 143, although it did as it
   * was told.
   */
  private static void stop(Node node, AtomicBoolean ending) {
    if (ending.compareAndSet(false, true)) {
      node.stop();
      LogSetup.close();
      Runtime.getRuntime().halt(0);
    }
  }
}
