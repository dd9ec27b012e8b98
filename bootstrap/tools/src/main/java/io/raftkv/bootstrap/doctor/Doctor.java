package io.raftkv.bootstrap.doctor;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.Plan;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.offline.IoErrors;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.bootstrap.config.BackupSettings;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TlsSettings;
import io.raftkv.bootstrap.tools.folder.NodeFolders;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs the checks of {@code raftkv doctor} for a server's configuration. */
public final class Doctor {
  private final List<Check> checks = new ArrayList<>();

  /**
   * Creates the checks, without running any.
   *
   * @param environment the environment variables, which may hold options for the server's JVM
   */
  public Doctor(Configuration configuration, Map<String, String> environment) {
    InstantSource clock = InstantSource.system();
    RunningNodes runningNodes = new HttpRunningNodes(configuration, clock);
    checks.add(new SettingsCheck(configuration));
    checks.add(new MachineCheck(configuration, Machine.here(), () -> ServerJvm.by(environment)));
    String home = System.getProperty("raftkv.home"); // set by bin/raftkv; the jar uses no cache
    if (home != null) {
      checks.add(new AotCacheCheck(Path.of(home)));
    }
    Path data = configuration.value(Settings.DATA_DIR);
    DataDirectory found = DataDirectory.read(data, configuration.raftFolder(), IoErrors::describe);
    checks.add(() -> refusals(found, configuration.value(Settings.RAFT_ENABLED)));
    checks.add(new ValuesCheck(configuration, found, () -> ServerJvm.by(environment)));
    Duration slow = configuration.slowSync();
    folders(configuration)
        .forEach((setting, folder) -> checks.add(new DiskCheck(setting, folder, slow)));
    checks.add(
        new PortsCheck(
            configuration, runningNodes, InetAddress::getByName, ListeningProcesses::at));
    if (configuration.value(Settings.TLS_ENABLED)
        && !configuration.value(TlsSettings.SELF_SIGNED)) {
      checks.add(new CertificatesCheck(configuration, clock));
    }
    if (configuration.value(Settings.RAFT_ENABLED)) {
      checks.add(new LinksCheck(configuration, found.isNew(), found.securityLines()));
      checks.add(new PeersCheck(configuration, runningNodes));
      checks.add(new SharedSettingsCheck(configuration, runningNodes));
    }
    checks.add(new EncryptionCheck(configuration, environment));
    checks.add(new StandbyCheck(configuration));
    configuration
        .value(BackupSettings.TO)
        .ifPresent(location -> checks.add(new BackupCheck(configuration, location)));
    checks.add(new ClockCheck(configuration, runningNodes));
    checks.add(new AlarmsCheck(runningNodes));
  }

  /** Returns a failure if the markers or the identity would stop a server. Reads no log. */
  private static List<Finding> refusals(DataDirectory found, boolean inCluster) {
    Plan plan = Plan.of(found, inCluster ? Purpose.SERVE_IN_CLUSTER : Purpose.SERVE_ALONE);
    if (inCluster && plan instanceof Plan.Proceed) {
      plan = Plan.of(found, Purpose.OPEN_REPLICA);
    }
    String reason = plan.rejectionReason();
    try {
      var _ = NodeFolders.of(found.path(), null, DataKeys.none()).member().identity();
    } catch (IOException | NewerFormatException e) {
      reason = reason == null ? e.getMessage() : reason;
    }
    String advice = "no server starts until that is repaired";
    return reason == null
        ? List.of()
        : List.of(Finding.fail(Settings.DATA_DIR.name(), reason, advice));
  }

  /** Returns the folders whose disks must be fast, by the names of their settings. */
  private static Map<String, Path> folders(Configuration configuration) {
    Map<String, Path> folders = new LinkedHashMap<>();
    folders.put(Settings.DATA_DIR.name(), configuration.value(Settings.DATA_DIR));
    if (configuration.value(Settings.RAFT_ENABLED)
        && !configuration
            .raftFolder()
            .toAbsolutePath()
            .startsWith(configuration.value(Settings.DATA_DIR).toAbsolutePath())) {
      folders.put(Settings.RAFT_DIR.name(), configuration.raftFolder());
    }
    return folders;
  }

  /** Runs the checks one after the other, and reports each finding at once. Blocks. */
  public void run(Consumer<Finding> report) {
    checks.forEach(check -> check.check().forEach(report));
  }
}
