package io.raftkv.adapters.grpc.etcd.call;

/** The version of etcd whose API is served. Clients choose by it what they use. */
public final class EtcdVersion {
  public static final String API = "3.7.0";
  public static final String CLUSTER = "3.7";
  public static final String PREVIOUS = "3.6";

  /** The release with whose responses the tests compare ours. */
  public static final String SERVER = "3.7.4";

  private EtcdVersion() {}
}
