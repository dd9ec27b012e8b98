package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.bootstrap.config.ConfigException;

/** Refuses the flags of etcd that are unsafe to ignore. */
final class UnsupportedFlags {
  private UnsupportedFlags() {}

  static void check(EtcdFlags flags) throws ConfigException {
    if (flags.peek("auth-token").startsWith("jwt") && !flags.peek("auth-token").contains("-key=")) {
      throw flags.error("auth-token", "jwt needs priv-key or pub-key");
    }
    if (flags.has("client-cert-allowed-cn")) {
      throw flags.error(
          "client-cert-allowed-cn", "clients can be limited only by allowed-hostname");
    }
    if (!flags.peek("proxy").matches("|off|false")) {
      throw flags.error("proxy", "RaftKV is no proxy, and would serve an empty store of its own");
    }
  }
}
