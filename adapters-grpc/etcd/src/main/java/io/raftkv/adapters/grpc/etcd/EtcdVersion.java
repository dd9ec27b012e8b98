package io.raftkv.adapters.grpc.etcd;

/** The version of etcd whose API is served. Clients choose by it what they use. */
final class EtcdVersion {
  static final String API = "3.6.0";
  static final String CLUSTER = "3.6";

  private EtcdVersion() {}
}
