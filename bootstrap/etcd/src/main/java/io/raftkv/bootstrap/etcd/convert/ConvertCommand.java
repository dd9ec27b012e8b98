package io.raftkv.bootstrap.etcd.convert;

import static io.raftkv.bootstrap.tools.context.ToolException.failed;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.adapters.storage.directory.EtcdFiles;
import io.raftkv.adapters.storage.directory.EtcdPeers;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.offline.restore.Conversion;
import io.raftkv.bolt.DamagedFileException;
import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.bootstrap.config.MemberList;
import io.raftkv.bootstrap.tools.context.KeyOptions;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.domain.access.AuthEnabled;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command that creates a data folder from the data of etcd. */
@Command(
    name = "convert",
    header = "Creates a data folder from a data folder or a snapshot of etcd.",
    description = {
      "Keeps keys, revisions, history, leases, users and roles, and changes no file of etcd. Stop the clients, then all members of etcd, and convert each member's folder. After an interruption, run it again.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 converted; 1 not converted; 2 usage.",
      "",
      "Examples:",
      "  raftkv convert --from-etcd /var/lib/etcd --data-dir /var/lib/etcd",
      "  raftkv convert --from-etcd snapshot.db --data-dir /var/lib/raftkv"
    })
public final class ConvertCommand implements Callable<Integer> {
  private static final int SECRET_BYTES = 32;
  private static final int SECRET_BYTES_MAX = 128;

  private static final String RESTART = StoppedEtcd.RUN_ETCD_AGAIN + ", and convert again";

  private final ToolContext tools;

  @Option(
      names = "--from-etcd",
      required = true,
      paramLabel = "PATH",
      description = "the data folder of a stopped etcd, or a file of etcdctl snapshot save")
  private Path from = Path.of("");

  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description = "the server's storage.data_dir, which may be the data folder of etcd")
  private Path dataDir = Path.of("");

  @Option(
      names = "--wal-dir",
      paramLabel = "DIR",
      description = "etcd's --wal-dir, for a data folder without member/wal")
  private @Nullable Path walDir;

  @Option(
      names = "--node-id",
      paramLabel = "ID",
      description = "this node's raft.node_id. Default: its name in etcd's folder")
  private @Nullable String nodeId;

  @Option(
      names = "--initial-cluster",
      paramLabel = "LIST",
      description =
          "all nodes of the new cluster, as in raft.initial_cluster; empty leaves them to that setting. Default: the voting members in etcd's folder")
  private @Nullable String initialCluster;

  @Option(
      names = "--token-secret-file",
      paramLabel = "FILE",
      description =
          "32 to 128 random bytes that sign login tokens, the same for all members; needed for several members with authentication")
  private @Nullable Path secretFile;

  @Mixin private KeyOptions key = new KeyOptions();

  public ConvertCommand(ToolContext tools) {
    this.tools = tools;
  }

  @Override
  public Integer call() throws IOException {
    try {
      convert();
      return 0;
    } catch (DamagedFileException | InvalidProtocolBufferException e) {
      throw failed(
          from
              + " cannot be converted: "
              + e.getMessage()
              + "; "
              + (Files.isDirectory(from)
                  ? "convert a snapshot or another member's folder, or " + RESTART
                  : "name a whole file of etcdctl snapshot save, or etcd's data folder"));
    } catch (InexactEntryException e) {
      throw failed(from + " cannot be converted: " + e.getMessage() + "; " + RESTART);
    } catch (IllegalArgumentException e) {
      throw failed(from + " cannot be converted: " + e.getMessage() + "; change that in etcd");
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void convert() throws IOException {
    EtcdFiles source = new EtcdFiles(from);
    EtcdFiles target = new EtcdFiles(dataDir);
    if (Files.isDirectory(from) && !source.exist()) {
      throw failed(from + " has no member/snap/db; name the folder of etcd's --data-dir");
    }
    Conversion conversion = new Conversion(dataDir);
    var _ = conversion.checked(Purpose.CONVERT);
    String sourceBefore = source.fingerprint();
    String targetBefore = target.fingerprint();
    StoppedEtcd etcd = source.exist() ? StoppedEtcd.read(source, walDir) : null;
    try (EtcdDatabase database =
        etcd == null ? EtcdStore.openSnapshot(from) : etcd.openDatabase()) {
      EtcdStore store = etcd == null ? new EtcdStore(database) : etcd.replay(database);
      List<String> leftBehind = etcd == null ? List.of() : etcd.leftBehind();
      if (target.exist() && !Files.isSameFile(from, dataDir)) {
        etcd = checkReplaced(target, store.revision());
      }
      Map<String, String> members = members(etcd);
      AuthEnabled auth = store.auth().isEnabled() ? authEnabled(members.size()) : null;
      EtcdState converted = EtcdState.of(store, auth);
      conversion.write(converted.state(), converted.history(), key.masters());
      if (!source.fingerprint().equals(sourceBefore)
          || !target.fingerprint().equals(targetBefore)) {
        throw failed("etcd was started during the conversion; stop it, and convert again");
      }
      EtcdPeers peers = etcd == null ? EtcdPeers.NONE : etcd.membership().peers();
      conversion.complete(
          targetBefore,
          members,
          EtcdMember.idsOf(database),
          initialCluster == null || members.size() != 1 ? peers : peers.replaced());
      tools.print(converted.summary());
      tools.print(leftBehind);
      members.forEach((name, address) -> tools.print(List.of("member " + name + " at " + address)));
      tools.print(
          List.of(
              "Start the server with the data folder "
                  + dataDir
                  + (key.text().isEmpty() ? "" : " and the same encryption.key")));
    }
  }

  /** Checks the files of etcd in the new data folder, whose place other data are about to take. */
  private StoppedEtcd checkReplaced(EtcdFiles target, long sourceRevision) throws IOException {
    String advice = "to give its data up, move " + target.member() + " away";
    try {
      StoppedEtcd replaced = StoppedEtcd.read(target, walDir);
      try (EtcdDatabase own = replaced.openDatabase()) {
        long revision = replaced.replay(own).revision();
        if (revision > sourceRevision) {
          throw failed(
              "%s has revision %s, and the source only %s; %s"
                  .formatted(dataDir, revision, sourceRevision, advice));
        }
      }
      return replaced;
    } catch (DamagedFileException | InvalidProtocolBufferException e) {
      throw failed(dataDir + " holds a damaged etcd: " + e.getMessage() + "; " + advice);
    }
  }

  /**
   * Returns the initial members. Those in a snapshot do not count: their cluster may still be
   * running.
   */
  private Map<String, String> members(@Nullable StoppedEtcd etcd) throws DamagedFileException {
    String list = initialCluster != null ? initialCluster : etcd == null ? "" : etcd.voters();
    String own =
        Objects.requireNonNullElse(
            nodeId, etcd == null || initialCluster != null ? "" : etcd.name());
    Map<String, String> members;
    try {
      members = MemberList.parse(list);
    } catch (IllegalArgumentException e) {
      throw usage(
          "the members are "
              + list
              + ", but must be "
              + e.getMessage()
              + "; name them with --initial-cluster");
    }
    if (!own.isEmpty() && !members.isEmpty() && !members.containsKey(own)) {
      throw usage(
          own
              + " is not among the voting members "
              + list
              + "; give --node-id and --initial-cluster, or let it join later with an empty folder");
    }
    return members;
  }

  /**
   * The secret is a part of the state, so all members need the same. Nothing in etcd's data is
   * secret enough to derive it.
   */
  private AuthEnabled authEnabled(int members) throws IOException {
    byte[] secret = new byte[SECRET_BYTES];
    if (secretFile != null) {
      try (InputStream in = Files.newInputStream(secretFile)) {
        secret = in.readNBytes(SECRET_BYTES_MAX + 1);
      }
    } else if (members > 1) {
      throw usage(
          "authentication is on, so all members need the same secret for login tokens; create it with head -c 32 /dev/urandom > FILE, copy it to each member, and add --token-secret-file FILE");
    } else {
      new SecureRandom().nextBytes(secret);
    }
    if (secret.length < SECRET_BYTES || secret.length > SECRET_BYTES_MAX) {
      throw usage(
          "--token-secret-file must have " + SECRET_BYTES + " to " + SECRET_BYTES_MAX + " bytes");
    }
    return new AuthEnabled(Base64.getUrlEncoder().withoutPadding().encodeToString(secret));
  }

  private static ToolException usage(String text) {
    return new ToolException(ToolException.USAGE, text);
  }
}
