package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.Settings;
import java.util.List;

/** Translates the flags and feature gates with which etcd makes checkpoints of leases. */
final class LeaseCheckpointFlags {
  private static final String ETCDS_INTERVAL = "5m";

  private LeaseCheckpointFlags() {}

  static void translate(EtcdFlags flags, FlagSettings settings) throws ConfigException {
    String asking = null;
    for (String flag : List.of("enable-lease-checkpoint-persist", "enable-lease-checkpoint")) {
      asking = flags.isOn(flag) ? flag : asking;
    }
    if (FeatureGates.of(flags).checkpointsLeases()) {
      asking = FeatureGates.FLAG;
    }
    if (asking != null) {
      settings.set(asking, Settings.LEASE_CHECKPOINT_INTERVAL, ETCDS_INTERVAL);
    }
  }
}
