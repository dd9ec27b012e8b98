package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.bootstrap.config.ConfigException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The flags of etcd that act on the data folder before the node opens it.
 *
 * @param walFolder null without --wal-dir
 */
public record EtcdDataFlags(@Nullable Path walFolder, boolean forcesNewCluster) {
  public static final EtcdDataFlags NONE = new EtcdDataFlags(null, false);

  static EtcdDataFlags of(EtcdFlags flags) throws ConfigException {
    return new EtcdDataFlags(
        flags.has("wal-dir") ? Path.of(flags.peek("wal-dir")) : null,
        flags.isOn("force-new-cluster"));
  }
}
