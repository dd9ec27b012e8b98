package io.raftkv.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.adapters.raft.OfflineRaftMember;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.restore.QuorumRecovery;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.adapters.storage.wal.WalOptions;
import io.raftkv.adapters.storage.wal.WriteAheadLog;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The recorded data of one released version. They are the packed data folders of a killed
 * standalone server and a killed cluster node, a backup, and the expected content.
 */
record ReleasedData(Path folder) {
  static final String STANDALONE = "standalone";
  static final String MEMBER = "member";
  static final String BACKUP = "backup";

  /**
   * The folder of a standalone server that was restored from the backup. Early releases have none.
   */
  static final String RESTORED = "restored";

  /** The folder of a cluster's node with a shard. Early releases have none. */
  static final String SHARDED = "sharded";

  /**
   * The property with an admin's API key. The member's own key has the prefix {@code member.} here.
   */
  static final String API_KEY = "api_key";

  private static final Path ALL = Path.of("src/test/resources/released");

  /** Returns the data of a version, which need not exist yet. */
  static ReleasedData of(String version) {
    return new ReleasedData(ALL.resolve(version));
  }

  /** Returns the data of all recorded versions. */
  static List<ReleasedData> all() throws IOException {
    try (Stream<Path> versions = Files.list(ALL)) {
      return versions.sorted().map(ReleasedData::new).toList();
    }
  }

  String version() {
    return String.valueOf(folder.getFileName());
  }

  /** Returns the expected content of each part, and the API keys. */
  Properties expected() throws IOException {
    Properties expected = new Properties();
    try (InputStream in = Files.newInputStream(folder.resolve("expected.properties"))) {
      expected.load(in);
    }
    return expected;
  }

  Path backup() {
    return folder.resolve(BACKUP + ".rkv");
  }

  /** Returns a description of the state, in the form of the expected content. */
  static String summary(AppliedState view) {
    return "revision " + view.revision() + ", " + view.keys() + " keys, " + view.hash().hex();
  }

  /** Returns whether the snapshots of this version hold the history. */
  boolean hasHistory() {
    return version().compareTo("1.0.0-timelines") >= 0;
  }

  boolean hasLabels() {
    return version().compareTo("1.3.0-labels") >= 0;
  }

  boolean has(String part) {
    return Files.exists(folder.resolve(part + ".zip"));
  }

  void pack(String part, Path data) throws IOException {
    Files.createDirectories(folder);
    try (OutputStream out = Files.newOutputStream(folder.resolve(part + ".zip"));
        ZipOutputStream zip = new ZipOutputStream(out);
        Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        zip.putNextEntry(new ZipEntry(data.relativize(file).toString()));
        Files.copy(file, zip);
      }
    }
  }

  /** Unpacks the part into a folder, and returns the folder. */
  Path unpack(String part, Path into) throws IOException {
    try (InputStream in = Files.newInputStream(folder.resolve(part + ".zip"));
        ZipInputStream zip = new ZipInputStream(in)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = into.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
    return into;
  }

  /**
   * Returns the state that a standalone server would recover, including expired keys. Cuts off a
   * torn tail of the log.
   */
  static AppliedState replay(Path data) throws IOException {
    StateMachine machine = new StateMachine(new Retention(0, 0), ChangeListener.NONE);
    WalOptions options = new WalOptions(1 << 20, true, Long.MAX_VALUE, false, 0);
    WriteAheadLog log =
        new WriteAheadLog(data, DataKeys.none(), GroupValues.off(), options, WalObserver.NONE);
    assertInstanceOf(LogStart.Ready.class, log.start(ReplicatedState.of(machine)));
    log.close();
    return machine.view();
  }

  static OfflineMember member(Path data) {
    return new OfflineRaftMember(
        MemberSnapshots.memberFile(data),
        data.resolve("raft"),
        new StorageBatchCodec(),
        DataKeys.none());
  }

  /** Returns a node's state after all entries of its log, committed or not. Changes no file. */
  static AppliedState replayMember(Path data) throws IOException {
    return QuorumRecovery.of(data, DataKeys.none(), member(data), true, Progress.NONE)
        .orElseThrow(AssertionError::new)
        .report()
        .state();
  }
}
