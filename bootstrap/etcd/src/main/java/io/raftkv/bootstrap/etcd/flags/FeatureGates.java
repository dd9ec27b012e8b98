package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.bootstrap.config.ConfigException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The feature gates of etcd that have an effect in RaftKV. */
record FeatureGates(boolean checkpointsLeases, boolean setsLocalAddress) {
  static final String FLAG = "feature-gates";

  private static final String ALL_ALPHA = "AllAlpha";
  private static final String CHECKPOINT = "LeaseCheckpoint";
  private static final String PERSIST = "LeaseCheckpointPersist";
  private static final String LOCAL_ADDRESS = "SetMemberLocalAddr";

  /** Reads the flag, and warns of all other gates. The last value of a gate counts. */
  static FeatureGates of(EtcdFlags flags) throws ConfigException {
    Map<String, Boolean> values = new HashMap<>();
    for (String given : flags.list(FLAG, "")) {
      String[] parts = given.split("\\s*=\\s*", 2);
      if (!Set.of(ALL_ALPHA, CHECKPOINT, PERSIST, LOCAL_ADDRESS).contains(parts[0])) {
        flags.warn(FLAG, given.replaceAll("(?s)\\W.*", "") + " has no effect");
      } else if (parts.length < 2 || !parts[1].matches("(?i)true|t|1|false|f|0")) {
        throw flags.error(FLAG, parts[0] + " must be true or false");
      } else {
        values.put(parts[0], parts[1].matches("(?i)true|t|1"));
      }
    }
    boolean allAlpha = values.getOrDefault(ALL_ALPHA, false);
    return new FeatureGates(
        values.getOrDefault(CHECKPOINT, allAlpha) || values.getOrDefault(PERSIST, allAlpha),
        values.getOrDefault(LOCAL_ADDRESS, allAlpha));
  }
}
