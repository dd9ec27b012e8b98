package io.raftkv.bootstrap.etcd;

import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.Settings;
import java.util.List;

/** Translates the flags and feature gates with which etcd makes checkpoints of leases. */
final class LeaseCheckpointFlags {
  private static final String ETCDS_INTERVAL = "5m";
  private static final String GATES = "feature-gates";

  private LeaseCheckpointFlags() {}

  static void translate(EtcdFlags flags, FlagSettings settings) throws ConfigException {
    String asking = null;
    for (String flag : List.of("enable-lease-checkpoint-persist", "enable-lease-checkpoint")) {
      asking = flags.isOn(flag) ? flag : asking;
    }
    boolean allAlpha = isOn(flags, "AllAlpha", false);
    if (isOn(flags, "LeaseCheckpoint", allAlpha)
        || isOn(flags, "LeaseCheckpointPersist", allAlpha)) {
      var _ = flags.text(GATES, ""); // so that the flag is not reported as having no effect
      asking = GATES;
    }
    if (asking != null) {
      settings.set(asking, Settings.LEASE_CHECKPOINT_INTERVAL, ETCDS_INTERVAL);
    }
  }

  /** Returns the last value that a gate is given. */
  private static boolean isOn(EtcdFlags flags, String gate, boolean fallback)
      throws ConfigException {
    boolean isOn = fallback;
    for (String given : flags.peek(GATES).split(",", -1)) {
      String[] parts = given.strip().split("\\s*=\\s*", 2);
      if (parts[0].equals(gate)) {
        if (parts.length < 2 || !parts[1].matches("(?i)true|t|1|false|f|0")) {
          throw flags.error(GATES, gate + " must be true or false");
        }
        isOn = parts[1].matches("(?i)true|t|1");
      }
    }
    return isOn;
  }
}
