package io.raftkv.embedded;

import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One run of a server: the methods of {@code InProcessNode}, which another class loader has. */
interface NodeRun {
  String id();

  URI httpUri();

  Optional<String> grpcAddress();

  Optional<URI> etcdUri();

  @Nullable String leaderId();

  @Nullable String notReady();

  boolean measureLeases();

  boolean isRunning();

  void stop();

  void close();
}
