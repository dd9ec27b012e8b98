package io.raftkv.bootstrap.inprocess;

import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.node.Adapters;
import io.raftkv.bootstrap.node.Node;
import io.raftkv.bootstrap.startup.StartupErrors;
import io.raftkv.bootstrap.wiring.NodeComponent;
import io.raftkv.protocol.local.LocalTransport;
import io.raftkv.trust.TlsException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import org.apache.logging.log4j.LogManager;
import org.jspecify.annotations.Nullable;

/**
 * The node of a member inside a program. The program has another class loader, so the methods use
 * only types that both share. Thread-safe.
 */
public final class MemberNode {
  private final Configuration configuration;
  private final List<BiConsumer<List<String>, List<DoubleSupplier>>> meterReceivers =
      new CopyOnWriteArrayList<>();
  private volatile Running running;
  private volatile @Nullable String failedRestart;
  private volatile boolean isStopped;
  private boolean mayRejoin = true; // only for the thread that asks for the health

  private record Running(Node node, LocalTransport transport) {}

  private MemberNode(Configuration configuration) {
    this.configuration = configuration;
    running = run(configuration);
  }

  /** Works as {@link InProcessNode#start(List)}. */
  public static MemberNode start(List<String> flags) {
    Configuration configuration;
    try {
      configuration = ConfigSource.ofMember(flags);
    } catch (ConfigException error) {
      throw new IllegalArgumentException(withoutFlags(error.line()));
    }
    return new MemberNode(configuration);
  }

  private static Running run(Configuration configuration) {
    try {
      new RemovedData(configuration).setAside();
      return run(NodeComponent.createNodeInSharedJvm(configuration, Adapters.OWN));
    } catch (TlsException error) {
      throw new IllegalArgumentException(error.getMessage(), error);
    } catch (UncheckedIOException error) {
      throw new IllegalStateException(
          StartupErrors.of(error, configuration.value(Settings.DATA_DIR)), error);
    }
  }

  private static Running run(Node node) {
    Running started = null;
    try {
      String reason = node.start();
      if (reason != null) {
        throw new IllegalStateException(withoutFlags(reason));
      }
      started = new Running(node, node.openLocalTransport());
      return started;
    } finally {
      if (started == null) {
        node.abort();
      }
    }
  }

  /** Words a server's message for a program, which has settings but no flags. */
  private static String withoutFlags(String message) {
    return message
        .replaceFirst("^flag --\\S+: ", "")
        .replaceFirst("^unknown flag", "unknown setting")
        .replaceFirst(";? [Ss]ee --help$", "")
        .replaceAll(" --(?=[a-z]+\\.)", " ");
  }

  public LocalTransport transport() {
    return (method, headers, request, timeout, listener) ->
        running.transport().start(method, headers, request, timeout, listener);
  }

  /** Returns the code and the text of why {@code /ready} fails; null if the node is ready. */
  public Map.@Nullable Entry<String, String> notReady() {
    NodeStatus.NotReady why = running.node().status().notReady();
    mayRejoin &= why != null;
    if (why != null
        && mayRejoin
        && why.code().equals("removed")
        && new RemovedData(configuration).exist()) {
      mayRejoin = false;
      rejoin();
      return notReady();
    }
    return why == null ? null : Map.entry(why.code(), why.message());
  }

  /** Starts the node anew. It has only now learnt that it was removed while it did not run. */
  private synchronized void rejoin() {
    Node former = running.node();
    former.stop();
    try {
      if (!isStopped) {
        running = run(configuration);
        for (var receiver : meterReceivers) {
          ForwardedMeters.to(
              former.meterRegistry(), (texts, _) -> receiver.accept(texts, List.of()));
          ForwardedMeters.to(running.node().meterRegistry(), receiver);
        }
      }
    } catch (IllegalStateException | IllegalArgumentException refused) {
      failedRestart = String.valueOf(refused.getMessage());
    }
  }

  /** Returns the code and the text of why only a restart helps; null if none is needed. */
  public Map.@Nullable Entry<String, String> fatalCondition() {
    String failure = failedRestart;
    if (failure != null) {
      return Map.entry("removed", failure);
    }
    NodeStatus.FatalCondition why = running.node().status().fatalCondition();
    return why == null ? null : Map.entry(why.code(), why.message());
  }

  /** Works as {@link ForwardedMeters#to}. */
  public synchronized void forwardMeters(BiConsumer<List<String>, List<DoubleSupplier>> receiver) {
    meterReceivers.add(receiver);
    ForwardedMeters.to(running.node().meterRegistry(), receiver);
  }

  /** Says in the node's log why it is about to stop. */
  public void logFailure(String code, String message) {
    LogManager.getLogger(MemberNode.class)
        .error("the member stops, because only a restart helps ({}): {}", code, message);
  }

  /** Works as {@link Node#stop}. */
  public synchronized void stop() {
    isStopped = true;
    running.node().stop();
  }

  /** Works as {@link Node#abort}. */
  public void abort() {
    isStopped = true;
    running.node().abort();
  }
}
