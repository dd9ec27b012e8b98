package io.raftkv.bootstrap;

import io.raftkv.adapters.backup.AwsCaBundle;
import io.raftkv.adapters.grpc.etcd.EtcdEndpoint;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.etcd.EtcdStart;
import io.raftkv.bootstrap.etcd.TcpGateway;
import io.raftkv.bootstrap.etcd.flags.EtcdCommandLine;
import io.raftkv.bootstrap.etcd.flags.EtcdDataFlags;
import io.raftkv.bootstrap.etcd.flags.GatewayFlags;
import io.raftkv.bootstrap.logging.LogSetup;
import io.raftkv.bootstrap.node.Node;
import io.raftkv.bootstrap.node.PeerOptions;
import io.raftkv.bootstrap.tools.Tools;
import io.raftkv.bootstrap.wiring.NodeComponent;
import io.raftkv.trust.TlsException;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.logging.log4j.LogManager;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the server, and of the offline tools if the first argument names one. Exit
 * codes: 0 for success, 1 if the server cannot run, 2 if the configuration or a TLS file is
 * invalid.
 */
public final class Main {
  private static final int CANNOT_RUN = 1;
  private static final int BAD_CONFIGURATION = 2;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** The optional first argument, before the server's flags. */
  private static final String SERVE = "serve";

  /** The first argument before the flags of etcd, which {@code bin/etcd} passes. */
  private static final String ETCD = "etcd";

  private Main() {}

  /** Runs the server until the process is stopped, or prints the text that was asked for. */
  public static void main(String[] arguments) {
    AwsCaBundle.applyToRoles();
    if (arguments.length > 1 && arguments[0].equals(ETCD) && arguments[1].equals("gateway")) {
      runGateway(List.of(arguments).subList(2, arguments.length));
      return;
    }
    if (arguments.length > 0 && arguments[0].equals(ETCD)) {
      EtcdCommandLine line =
          EtcdCommandLine.read(
              List.of(arguments).subList(1, arguments.length),
              System.getenv(),
              EtcdEndpoint.VERSION);
      carryOut(ETCD, line, arguments);
      return;
    }
    if (Tools.isMeant(arguments)) {
      ToolsMain.main(arguments);
      return;
    }
    boolean named = arguments.length > 0 && arguments[0].equals(SERVE);
    String[] flags = named ? Arrays.copyOfRange(arguments, 1, arguments.length) : arguments;
    carryOut(
        "kvstore",
        new EtcdCommandLine(
            ConfigSource.load(flags, System.getenv(), onTerminal(), NodeVersion.withCommit())),
        arguments);
  }

  private static void runGateway(List<String> arguments) {
    NegativeDnsTtl.forgetSoon();
    LogSetup.apply("info", "json");
    try (TcpGateway gateway = new TcpGateway(GatewayFlags.of(arguments))) {
      gateway.serve();
    } catch (ConfigException error) {
      refuse(ETCD, error.line());
    } catch (IOException e) {
      refuse(ETCD, "the gateway cannot listen: " + e.getMessage());
    }
  }

  private static void carryOut(String program, EtcdCommandLine given, String[] arguments) {
    switch (given.outcome()) {
      case ConfigOutcome.Print(String text) -> print(System.out, text);
      case ConfigOutcome.Refused(String line) -> refuse(program, line);
      case ConfigOutcome.Run(Configuration configuration) -> {
        LargeValueRestart.runIfNeeded(configuration, arguments);
        QuickCompiler.prefer();
        NegativeDnsTtl.forgetSoon();
        SecurityProviders.dropUnused();
        try {
          LogSetup.apply(configuration, program.equals(ETCD));
        } catch (IOException e) {
          refuse(program, "the log cannot be written: " + e.getMessage());
        }
        if (!given.unused().isEmpty()) {
          LogManager.getLogger(Main.class)
              .warn("these have no effect in RaftKV: {}", String.join(", ", given.unused()));
        }
        given.warnings().forEach(warning -> LogManager.getLogger(Main.class).warn("{}", warning));
        try {
          run(EtcdStart.discovered(given, configuration), given.data(), program.equals(ETCD));
        } catch (ConfigException error) {
          refuse(program, error.line());
        }
      }
    }
  }

  private static void refuse(String program, String line) {
    LogSetup.drain();
    print(System.err, program + ": " + line + System.lineSeparator());
    System.exit(BAD_CONFIGURATION);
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

  private static void run(Configuration configuration, EtcdDataFlags flags, boolean asEtcd) {
    // In TLS 1.2 a client could repeat the server's costly part of the handshake at will, and
    // change its identity within a connection. JSSE has only this switch against it.
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");

    UncaughtExceptionPolicy exceptionPolicy = new UncaughtExceptionPolicy(CANNOT_RUN, System.err);
    Thread.setDefaultUncaughtExceptionHandler(exceptionPolicy);
    Path data = configuration.value(Settings.DATA_DIR);
    exceptionPolicy.starting(data);
    AtomicBoolean ending = new AtomicBoolean(); // set by the thread that ends the process
    try {
      AtomicReference<@Nullable Node> created = new AtomicReference<>();
      // Registered first, because a swap or the reading of a log may take minutes.
      Runtime.getRuntime()
          .addShutdownHook(new Thread(() -> stop(created.get(), ending), "raftkv-stop"));
      EtcdStart folder =
          new EtcdStart(
              configuration, flags, PeerOptions::swap, LogManager.getLogger(Main.class)::warn);
      String unprepared =
          ServiceStatus.extendingStart(
              System.getenv("NOTIFY_SOCKET"), () -> folder.prepare(asEtcd));
      if (unprepared != null && ending.compareAndSet(false, true)) {
        exceptionPolicy.cannotStart(unprepared, CANNOT_RUN);
      }
      String advice = folder.advice();
      Node node = NodeComponent.createNode(folder.configuration());
      created.set(node);
      node.guardHeap(exceptionPolicy);
      String reason = node.start(advice);
      if (reason != null && ending.compareAndSet(false, true)) {
        exceptionPolicy.cannotStart(reason, CANNOT_RUN);
      }
      ServiceStatus service = new ServiceStatus(node::status, node::hasPeers);
      var _ =
          Thread.ofPlatform()
              .name("raftkv-failure")
              .daemon()
              .start(() -> exitAfter(service.awaitFailure(), node, ending));
      if (service.awaitReady(advice)) {
        folder.served();
      }
      service.announceOnceReady(System.getenv("NOTIFY_SOCKET"), asEtcd);
      if (configuration.value(MemberSettings.STOP_WHEN_REMOVED)) {
        service.awaitRemoval();
        System.exit(0);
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

  /** Stops a node that cannot go on, so that its supervisor starts it again. */
  private static void exitAfter(NodeStatus.FatalCondition why, Node node, AtomicBoolean ending) {
    if (!ending.compareAndSet(false, true)) {
      return;
    }
    try {
      LogManager.getLogger(Main.class)
          .fatal(
              "the process ends, because only a restart helps ({}): {}", why.code(), why.message());
      // The stop may wait for the part that has failed.
      var _ = Thread.ofPlatform().name("raftkv-stop").daemon().start(node::stop).join(STOP_TIMEOUT);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      LogSetup.close();
      Runtime.getRuntime().halt(CANNOT_RUN);
    }
  }

  /**
   * Stops the node and exits with 0. A JVM that a signal ends exits with 143, although it did as it
   * was told.
   */
  private static void stop(@Nullable Node node, AtomicBoolean ending) {
    if (ending.compareAndSet(false, true)) {
      if (node != null) {
        node.stop();
      }
      LogSetup.close();
      Runtime.getRuntime().halt(0);
    }
  }
}
