package io.raftkv.bootstrap.node;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.raft.OfflineRaftMember;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.keyring.FolderEncryption;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EncryptionSettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.metrics.EncryptionGauge;
import io.raftkv.bootstrap.problem.IoReason;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/** The encryption of this node's files, as the settings want it. Thread-safe. */
@Singleton
public final class NodeEncryption {
  private static final Logger LOG = LogManager.getLogger(NodeEncryption.class);

  private static final Duration KEY_FILE = Duration.ofSeconds(2);
  private static final List<String> HEAP_DUMPS =
      List.of("HeapDumpOnOutOfMemoryError", "HeapDumpBeforeFullGC", "HeapDumpAfterFullGC");

  /** The file by which a process tells Linux which of its memory belongs in a core dump. */
  private static final Path CORE_FILTER = Path.of("/proc/self/coredump_filter");

  private final boolean enabled;
  private final FolderEncryption folder;
  private final Duration period;
  private final EncryptionGauge gauge;
  private volatile @Nullable String problem;

  @Inject
  NodeEncryption(Configuration configuration, MeterRegistry registry) {
    Path data = configuration.value(Settings.DATA_DIR);
    MasterKeys masters =
        EncryptionSettings.retryingMasterKeys(configuration, System.getenv(), LOG::warn);
    enabled = EncryptionSettings.isEnabled(configuration);
    folder =
        new FolderEncryption(
            data,
            configuration.value(Settings.RAFT_ENABLED)
                ? configuration.value(Settings.NODE_ID)
                : null,
            (group, cipher) ->
                new OfflineRaftMember(
                    MemberSnapshots.memberFile(data.resolve(group)),
                    configuration.raftFolder().resolve(group),
                    new StorageBatchCodec(),
                    cipher),
            masters,
            enabled);
    period =
        masters != null && masters.isRemote()
            ? configuration.value(EncryptionSettings.CHECK_EVERY)
            : KEY_FILE;
    gauge = new EncryptionGauge(registry);
  }

  /** Returns the keys for all files, which are usable after {@link #prepare}. */
  public DataKeys keys() {
    return folder.keys();
  }

  /**
   * Encrypts or decrypts the files, before any log is opened. Blocks.
   *
   * @return why the node cannot start; null if it can
   */
  @Nullable String prepare(boolean ownsJvm, FolderEncryption.StartCondition condition)
      throws IOException {
    if (enabled && ownsJvm) {
      forbidDumps();
    }
    return folder.prepare(condition);
  }

  /** Keeps the memory, which has the keys and all data, from being written to a disk. */
  private static void forbidDumps() {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    for (String option : HEAP_DUMPS) {
      if (jvm.getVMOption(option).getValue().equals("true")) {
        jvm.setVMOption(option, "false");
        LOG.warn("-XX:+{} is switched off, because a heap dump is not encrypted", option);
      }
    }
    try {
      if (Files.exists(CORE_FILTER)) {
        Files.writeString(CORE_FILTER, "0");
      }
    } catch (IOException e) {
      LOG.warn("a core dump would not be encrypted; forbid them by ulimit -c 0", e);
    }
  }

  /**
   * Ends the start, once the log is open. Blocks. Call this again until the node has all its
   * replicas: a shard's folder that is absent now may come back, and need a former key.
   */
  void started(boolean hasAllReplicas) {
    if (hasAllReplicas) {
      folder.started();
    }
    gauge.show(folder.status());
  }

  /** Returns whether {@link #started} may still have keys to forget. Does not block. */
  boolean isRewritten() {
    return folder.isRewritten();
  }

  /** Returns how often to call {@link #tick}; empty if the node does not encrypt. */
  Optional<Duration> period() {
    return enabled ? Optional.of(period) : Optional.empty();
  }

  /** Proves that the master key decrypts, and follows its rotation. Blocks. */
  void tick() {
    try {
      folder.followMasterKey();
      problem = null;
    } catch (IOException e) {
      problem = IoReason.of(e);
    }
    gauge.show(folder.status());
  }

  /** Returns why the last check failed; null if it did not. */
  @Nullable String problem() {
    return problem;
  }
}
