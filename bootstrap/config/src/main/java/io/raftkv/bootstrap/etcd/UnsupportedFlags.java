package io.raftkv.bootstrap.etcd;

import io.raftkv.bootstrap.config.ConfigException;
import java.util.List;

/** Refuses the flags of etcd whose promise RaftKV cannot keep. */
final class UnsupportedFlags {
  private static final String NO_V2 = "RaftKV serves only version 3 of the API";
  private static final String NO_CHECKPOINTS =
      "a new leader gives each lease its full time again, so there are no checkpoints";

  private UnsupportedFlags() {}

  static void check(EtcdFlags flags) throws ConfigException {
    refuseAny(
        flags,
        "there is no discovery; list the members in --initial-cluster",
        "discovery",
        "discovery-srv",
        "discovery-token",
        "discovery-endpoints");
    refuseIf(
        flags,
        "peer-client-cert-file",
        flags.has("peer-client-cert-file")
            && !flags.peek("peer-client-cert-file").equals(flags.peek("peer-cert-file")),
        "a node calls its peers with --peer-cert-file, which must be for servers and clients");
    refuseIf(
        flags,
        "auth-token",
        flags.peek("auth-token").startsWith("jwt") && !flags.peek("auth-token").contains("-key="),
        "jwt needs priv-key or pub-key");
    refuseAny(flags, "clients can be limited only by allowed-hostname", "client-cert-allowed-cn");
    refuseAny(flags, NO_V2, "enable-v2v3");
    refuseIf(flags, "enable-v2", flags.isOn("enable-v2"), NO_V2);
    refuseIf(flags, "proxy", !flags.peek("proxy").matches("|off|false"), NO_V2);
    refuseIf(
        flags,
        "force-new-cluster",
        flags.isOn("force-new-cluster"),
        "run raftkv recover --force-new-cluster on the data folder instead; then start with"
            + " --initial-cluster-state=new, and only this member in --initial-cluster");
    refuseIf(
        flags, "enable-lease-checkpoint", flags.isOn("enable-lease-checkpoint"), NO_CHECKPOINTS);
    refuseIf(
        flags,
        "feature-gates",
        flags.peek("feature-gates").matches("(?i).*(LeaseCheckpoint\\w*|AllAlpha) *= *[t1].*"),
        NO_CHECKPOINTS);
    for (String name : List.of("cors", "host-whitelist")) {
      refuseIf(
          flags,
          name,
          !flags.peek(name).matches("\\*?"),
          "requests of web pages are refused, whatever their origin or host; leave it out");
    }
  }

  private static void refuseAny(EtcdFlags flags, String why, String... names)
      throws ConfigException {
    for (String name : names) {
      refuseIf(flags, name, flags.has(name), why);
    }
  }

  private static void refuseIf(EtcdFlags flags, String name, boolean isAsked, String why)
      throws ConfigException {
    if (isAsked) {
      throw flags.error(name, why);
    }
  }
}
