package io.raftkv.bootstrap.node;

import dagger.BindsInstance;
import dagger.Component;
import io.raftkv.application.api.Credentials;
import io.raftkv.bootstrap.config.Configuration;
import jakarta.inject.Singleton;
import java.time.InstantSource;
import java.util.Optional;

/** The object graph of a node. */
@Singleton
@Component(
    modules = {
      StorageModule.class,
      GroupModule.class,
      ShardModule.class,
      HealthModule.class,
      BackupModule.class,
      AccessModule.class,
      EndpointModule.class,
      EdgeModule.class
    })
interface NodeComponent {
  /** Returns the node, which opens nothing before it is started. */
  Node node();

  /** The factory of the graph. */
  @Component.Factory
  interface Factory {
    /**
     * Creates the graph of one node.
     *
     * @param soleKey the only key that may use the node; empty for normal access control
     */
    NodeComponent create(
        @BindsInstance Configuration configuration,
        @BindsInstance InstantSource clock,
        @BindsInstance Optional<Credentials.ApiKey> soleKey);
  }
}
