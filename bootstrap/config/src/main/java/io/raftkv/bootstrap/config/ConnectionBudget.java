package io.raftkv.bootstrap.config;

import com.sun.management.UnixOperatingSystemMXBean;
import io.raftkv.adapters.http.HttpEndpoint;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.application.budget.NetworkThreads;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/**
 * The numbers of connections that clients may open, so that the process keeps enough files for its
 * log. A process that has reached its limit of open files can begin no segment, take no snapshot
 * and reach no peer.
 *
 * @param openFiles how many files and connections the process may have open
 * @param wanted {@code performance.max_connections}
 * @param http how many connections HTTP may have; 0 if it is disabled
 * @param grpc how many connections gRPC may have, and clients of etcd
 */
public record ConnectionBudget(long openFiles, long wanted, int http, int grpc) {
  /** The files of libraries, the log, snapshots and backups, and connections to other nodes. */
  private static final int OWN_FILES = 200;

  /** The files for each core, whose connection threads have three files each. */
  private static final int FILES_BY_CORE = 10;

  /** The connections that are allowed even under the lowest limit. */
  private static final int LEAST = 4;

  /** Returns the budget under the limit of this process. */
  public static ConnectionBudget here(Configuration configuration) {
    return of(
        configuration,
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : Long.MAX_VALUE);
  }

  /**
   * Returns the budget under a limit of open files. HTTP, gRPC and clients of etcd may each have
   * {@code performance.max_connections} connections. If the limit is too low for that, each of the
   * latter two gets at least a quarter of what is left.
   */
  public static ConnectionBudget of(Configuration configuration, long openFiles) {
    long wanted = configuration.value(Settings.MAX_CONNECTIONS);
    long room = openFiles - ownFiles(configuration);
    int others =
        (configuration.value(Settings.ENABLE_GRPC) ? 1 : 0)
            + (EtcdSettings.isEnabled(configuration) ? 1 : 0);
    long most = others == 0 ? room : room / 4 * (4 - others);
    long http =
        configuration.value(Settings.ENABLE_HTTP)
            ? Math.clamp(most, Math.min(LEAST, wanted), wanted)
            : 0;
    long grpc = Math.clamp((room - http) / Math.max(1, others), Math.min(LEAST, wanted), wanted);
    return new ConnectionBudget(openFiles, wanted, (int) http, (int) grpc);
  }

  private static long ownFiles(Configuration configuration) {
    return OWN_FILES
        + FILES_BY_CORE * (long) NetworkThreads.count()
        + HttpEndpoint.filesFor(0)
        + (configuration.value(Settings.RAFT_ENABLED) ? PeerNetwork.CONNECTIONS_MAX : 0);
  }

  /** Returns a warning that the limit of open files is too low; null if it is not. */
  public @Nullable String shortage() {
    return (http == 0 ? grpc : http) == wanted
        ? null
        : "the process may have "
            + openFiles
            + " files open, which leaves room for "
            + http
            + " HTTP and "
            + grpc
            + " gRPC connections, but performance.max_connections is "
            + wanted;
  }
}
