package io.raftkv.bootstrap.wiring;

import dagger.BindsInstance;
import dagger.Component;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.core.CoreModule;
import io.raftkv.bootstrap.node.Adapters;
import io.raftkv.bootstrap.node.Node;
import io.raftkv.bootstrap.time.NodeClock;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/** The object graph of a server: the core modules, and those of a real machine. */
@Singleton
@Component(
    modules = {
      CoreModule.class,
      OptionsModule.class,
      MachineModule.class,
      StorageModule.class,
      SecurityModule.class,
      SitesModule.class,
      MetersModule.class,
      EndpointModule.class
    })
public interface NodeComponent {
  /**
   * Creates the node that the configuration describes.
   *
   * @throws io.raftkv.trust.TlsException if a file of TLS is invalid
   */
  static Node createNode(Configuration configuration) {
    return DaggerNodeComponent.factory()
        .create(
            configuration,
            NodeClock.ofMachine(configuration),
            Optional.empty(),
            Node.Jvm.OWN,
            Adapters.OWN)
        .node();
  }

  /**
   * Works as {@link #createNode}, for a node in the JVM of another program. The node neither
   * collects that JVM's garbage nor switches off its heap dumps.
   */
  static Node createNodeInSharedJvm(Configuration configuration, Adapters adapters) {
    NodeClock clock =
        adapters.replaces(InstantSource.class)
            ? NodeClock.ofTest(
                configuration,
                adapters.of(InstantSource.class, InstantSource.system()),
                adapters.sharesClock())
            : NodeClock.ofMachine(configuration);
    return DaggerNodeComponent.factory()
        .create(configuration, clock, Optional.empty(), Node.Jvm.SHARED, adapters)
        .node();
  }

  /**
   * Creates a node that serves restored data, and only to callers with this key. Its clock stands
   * still, so no key expires.
   */
  static Node createDrillNode(Configuration configuration, Credentials.ApiKey key) {
    NodeClock clock = NodeClock.ofTest(configuration, () -> Instant.EPOCH, false);
    return DaggerNodeComponent.factory()
        .create(configuration, clock, Optional.of(key), Node.Jvm.OWN, Adapters.OWN)
        .node();
  }

  /** Returns the node, which opens nothing before it is started. */
  Node node();

  @Component.Factory
  interface Factory {
    /**
     * Creates the graph of one node.
     *
     * @param soleKey the only key that may use the node; empty for normal access control
     */
    NodeComponent create(
        @BindsInstance Configuration configuration,
        @BindsInstance NodeClock clock,
        @BindsInstance Optional<Credentials.ApiKey> soleKey,
        @BindsInstance Node.Jvm jvm,
        @BindsInstance Adapters adapters);
  }
}
