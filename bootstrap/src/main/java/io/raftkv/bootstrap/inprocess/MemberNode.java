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
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import org.apache.logging.log4j.LogManager;
import org.jspecify.annotations.Nullable;

/**
 * The node of a member inside a program. The program has another class loader, so the methods use
 * only types that both share. Thread-safe.
 */
public final class MemberNode {
  private final Node node;
  private final LocalTransport transport;

  private MemberNode(Node node) {
    this.node = node;
    transport = node.openLocalTransport();
  }

  /** Works as {@link InProcessNode#start(List)}. */
  public static MemberNode start(List<String> flags) {
    Configuration configuration;
    try {
      configuration = ConfigSource.ofMember(flags);
    } catch (ConfigException error) {
      throw new IllegalArgumentException(withoutFlags(error.line()));
    }
    try {
      return start(NodeComponent.createNodeInSharedJvm(configuration, Adapters.OWN));
    } catch (TlsException error) {
      throw new IllegalArgumentException(error.getMessage(), error);
    } catch (UncheckedIOException error) {
      throw new IllegalStateException(
          StartupErrors.of(error, configuration.value(Settings.DATA_DIR)), error);
    }
  }

  private static MemberNode start(Node node) {
    MemberNode started = null;
    try {
      String reason = node.start();
      if (reason != null) {
        throw new IllegalStateException(withoutFlags(reason));
      }
      started = new MemberNode(node);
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
    return transport;
  }

  /** Returns the code and the text of why {@code /ready} fails; null if the node is ready. */
  public Map.@Nullable Entry<String, String> notReady() {
    NodeStatus.NotReady why = node.status().notReady();
    return why == null ? null : Map.entry(why.code(), why.message());
  }

  /** Returns the code and the text of why only a restart helps; null if none is needed. */
  public Map.@Nullable Entry<String, String> fatalCondition() {
    NodeStatus.FatalCondition why = node.status().fatalCondition();
    return why == null ? null : Map.entry(why.code(), why.message());
  }

  /** Works as {@link ForwardedMeters#to}. */
  public void forwardMeters(BiConsumer<List<String>, List<DoubleSupplier>> receiver) {
    ForwardedMeters.to(node.meterRegistry(), receiver);
  }

  /** Says in the node's log why it is about to stop. */
  public void logFailure(String code, String message) {
    LogManager.getLogger(MemberNode.class)
        .error("the member stops, because only a restart helps ({}): {}", code, message);
  }

  /** Works as {@link Node#stop}. */
  public void stop() {
    node.stop();
  }

  /** Works as {@link Node#abort}. */
  public void abort() {
    node.abort();
  }
}
