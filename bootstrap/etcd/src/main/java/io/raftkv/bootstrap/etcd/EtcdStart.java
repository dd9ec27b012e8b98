package io.raftkv.bootstrap.etcd;

import io.raftkv.adapters.raft.OfflineRaftMember;
import io.raftkv.adapters.raft.swap.FormerMember;
import io.raftkv.adapters.raft.swap.Seed;
import io.raftkv.adapters.raft.swap.SwapFolder;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.ConversionMark;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.EtcdFiles;
import io.raftkv.adapters.storage.directory.EtcdPeers;
import io.raftkv.adapters.storage.directory.MemberFolder;
import io.raftkv.adapters.storage.directory.Obstacle;
import io.raftkv.adapters.storage.directory.Plan;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.keyring.StoredKeys;
import io.raftkv.adapters.storage.offline.IoErrors;
import io.raftkv.adapters.storage.offline.restore.Conversion;
import io.raftkv.adapters.storage.offline.restore.QuorumRecovery;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.Stored;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.bolt.DamagedFileException;
import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EncryptionSettings;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.etcd.convert.StartConversion;
import io.raftkv.bootstrap.etcd.flags.EtcdCommandLine;
import io.raftkv.bootstrap.etcd.flags.EtcdDataFlags;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.folder.MemberLayout;
import io.raftkv.bootstrap.tools.folder.NodeFolders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The work on the data folder at a start with etcd's flags: it finds the node's files, converts
 * those of etcd, and forces a new cluster. Each step can be interrupted and repeated.
 *
 * <p>Files of etcd stay in place until the node has served. So etcd can take over again if the swap
 * is refused. Used once, by one thread.
 */
public final class EtcdStart {
  private static final String UNTIL_SERVED =
      "this member comes from etcd, and serves once a majority of the voters runs RaftKV with its state;"
          + " swap the program on all members. If the others serve, restart this one";

  /** The part of a member in a swap, which needs the peer port. */
  @SuppressWarnings("exports") // only the server implements it
  public interface Swap {
    /** Blocks until the folder is ready for the node. */
    void run(Configuration configuration, SwapFolder folder) throws IOException;
  }

  private final MemberFolder folder;
  private final boolean forcesNewCluster;
  private final Swap swap;
  private final Consumer<String> log;
  private Configuration configuration;
  private boolean usesMemberFolder;
  private boolean hasFilesOfEtcd;
  private boolean asEtcd;

  public EtcdStart(Configuration given, EtcdDataFlags flags, Swap swap, Consumer<String> log) {
    this.folder = new MemberFolder(given.value(Settings.DATA_DIR), flags.walFolder());
    this.forcesNewCluster = flags.forcesNewCluster();
    this.swap = swap;
    this.log = log;
    this.configuration = given;
  }

  /** Returns the settings with the discovered members, unless the folder knows them. Blocks. */
  public static Configuration discovered(EtcdCommandLine line, Configuration given)
      throws ConfigException {
    Path root = given.value(Settings.DATA_DIR);
    NodeFolders node = NodeFolders.of(root, null, DataKeys.none());
    boolean isFromEtcd =
        Files.exists(new EtcdFiles(root).database())
            || !(DataDirectory.read(node.data()).conversion() instanceof Stored.Absent);
    try {
      OfflineMember.Identity own = node.member().identity();
      // A node keeps the list only once its cluster has had a leader.
      boolean knowsMembers = isFromEtcd || (own != null && node.member().hasJoined());
      return line.discovery().complete(given, own == null ? "" : own.nodeId(), knowsMembers);
    } catch (IOException | UnreadableBytesException reportedByTheStart) {
      return given;
    }
  }

  /**
   * Prepares the folder. Returns why the node cannot start, and what to do; null if it can.
   *
   * @param asEtcd false for kvstore, which only continues with a folder that bin/etcd has created
   */
  public @Nullable String prepare(boolean asEtcd) {
    this.asEtcd = asEtcd;
    try {
      usesMemberFolder = asEtcd || folder.exists();
      if (usesMemberFolder
          && Plan.of(DataDirectory.read(folder.root()), Purpose.NEST) instanceof Plan.Refused no) {
        if (no.obstacle() == Obstacle.DAMAGED) {
          throw new IOException(no.reason());
        }
        if (folder.exists()) {
          return no.reason();
        }
        usesMemberFolder = false;
      }
      if (usesMemberFolder) {
        configuration = MemberLayout.within(folder, configuration);
        convertIfNeeded();
      } else if (asEtcd && folder.etcd().exist()) {
        log.accept(
            folder.etcd().member()
                + " is not used, since RaftKV has its data beside it; to start from a restored"
                + " snapshot, move everything else in "
                + folder.root()
                + " away");
      }
      if (forcesNewCluster) {
        forceNewCluster();
      } else {
        followConversion();
      }
      return null;
    } catch (ToolException e) {
      return e.text();
    } catch (UnreadableBytesException | UncheckedIOException e) {
      return String.valueOf(e.getMessage());
    } catch (BindException e) {
      return String.valueOf(e.getMessage());
    } catch (IOException e) {
      return "the data folder " + folder.root() + " cannot be prepared: " + IoErrors.describe(e);
    }
  }

  /** Returns the settings with which the node runs, after {@link #prepare}. */
  public Configuration configuration() {
    return configuration;
  }

  /** Returns what to do if a converted node finds no cluster; null for all other nodes. */
  public @Nullable String advice() {
    return hasFilesOfEtcd ? UNTIL_SERVED : null;
  }

  /** Ends the start, once the node serves. From then on, files of etcd lack writes. */
  public void served() {
    String failure =
        "etcd could still be started with " + folder.root() + ", and would lose writes";
    try {
      if (usesMemberFolder) {
        folder.lockOutEtcd();
      }
      failure = "the next start will not know that this node has served";
      new Conversion(data()).markServed(asEtcd && !usesMemberFolder);
    } catch (IOException e) { // a node with a full disk must still serve
      log.accept(failure + ": " + IoErrors.describe(e));
    }
  }

  private void convertIfNeeded() throws IOException, UnreadableBytesException {
    List<Path> files = folder.filesOfEtcd();
    if (files.isEmpty() || (files.size() == 1 && removeBlankDatabase())) {
      return;
    }
    hasFilesOfEtcd = true;
    DataDirectory found = new Conversion(data()).found();
    ConversionMark mark = found.mark();
    boolean isCurrent =
        (mark.isComplete() || mark.joins())
            && mark.fingerprint().equals(folder.etcd().fingerprint())
            && !folder.keepsOriginal();
    // Peers may know the node's identity, so only a swap with them may replace its conversion.
    boolean isOfSwap = mark.members().size() > 1 && Seed.parse(mark.origin()) != null;
    if (isCurrent
        && !forcesNewCluster
        && (mark.joins() || (found.has(DataDirectory.MEMBER) && !isOfSwap))) {
      return;
    }
    OfflineMember member = member(found.isConversionInterrupted() ? DataKeys.none() : keys());
    if (Conversion.isDisposable(found, member)) {
      convert(member, files);
    } else if (!isCurrent) {
      throw ToolException.failed(
          "both etcd and RaftKV have written to "
              + folder.root()
              + "; nothing was changed. To continue with etcd's data, move "
              + data()
              + " and "
              + configuration.raftFolder()
              + " away; to continue with RaftKV's, move these away: "
              + files);
    }
  }

  private void convert(OfflineMember member, List<Path> files) throws IOException {
    if (Files.notExists(folder.etcd().database())) {
      throw ToolException.failed(
          folder.etcd().database()
              + " is missing; bring it back, or reset the member by moving these away too:  "
              + files);
    }
    MasterKeys masters = EncryptionSettings.isEnabled(configuration) ? masters() : null;
    StartConversion conversion =
        new StartConversion(folder, configuration, forcesNewCluster, member, masters, log);
    useAddress(conversion.member().address());
    if (conversion.isAlone()) {
      var _ = conversion.convert(List.of());
    } else {
      swap.run(configuration, conversion);
    }
  }

  /**
   * Takes from a conversion what etcd takes from its data: the member's address, and whether it is
   * a new member. Installers leave the flags for that out after the first start.
   */
  private void followConversion() {
    DataDirectory found = DataDirectory.read(data());
    String name = configuration.value(Settings.NODE_ID);
    String address = found.seedMark().members().get(name);
    if (found.mark().joins()) {
      Seed seed = Seed.parse(found.mark().origin());
      FormerMember listed = seed == null ? null : seed.member(name);
      address = listed == null ? null : listed.address();
      configuration = configuration.with(MemberSettings.AWAIT_ADMISSION, "true");
    }
    boolean isStored = hasFilesOfEtcd || !configuration.isSet(EtcdSettings.ADVERTISE_PEER_URLS);
    if (address != null && asEtcd && isStored) {
      useAddress(address);
    }
  }

  private void useAddress(String address) {
    configuration = configuration.with(Settings.RAFT_ADDR, address);
  }

  /**
   * Removes the database that a refused start of etcd leaves, and returns whether there was one.
   */
  private boolean removeBlankDatabase() throws IOException {
    Path file = folder.etcd().database();
    try (EtcdDatabase database = new EtcdDatabase(FileChannel.open(file), false)) {
      return database.isBlank() && Files.deleteIfExists(file);
    } catch (NoSuchFileException | DamagedFileException refusedLater) {
      return false;
    }
  }

  /** Makes the node the only member. As in etcd, the flag does nothing to a node without data. */
  private void forceNewCluster() throws IOException, UnreadableBytesException {
    Conversion conversion = new Conversion(data());
    DataDirectory found = conversion.found();
    if ((found.newestSnapshot() == 0 && found.ownData().isEmpty())
        || Plan.of(found, Purpose.SERVE_IN_CLUSTER) instanceof Plan.Refused) {
      return;
    }
    DataKeys keys = keys();
    OfflineRaftMember member = member(keys);
    if (member.identity() != null && member.isNew()) {
      member.forgetNewIdentity();
    }
    if (member.identity() == null) {
      ConversionMark mark = found.seedMark();
      if (!mark.members().isEmpty() || !mark.peers().all().isEmpty()) {
        conversion.complete(mark.fingerprint(), Map.of(), mark.origin(), EtcdPeers.NONE);
      }
    } else if (!member.isOnlyMember(configuration.value(Settings.NODE_ID))) {
      var _ =
          QuorumRecovery.evenIfEmpty(data(), keys, member)
              .orElseThrow(reason -> ToolException.failed("--force-new-cluster: " + reason));
      log.accept(
          "--force-new-cluster: this node is now the only member; move the others' folders away before you add them again, and remove the flag");
    }
    configuration =
        configuration
            .with(Settings.INITIAL_CLUSTER, "")
            .with(Settings.JOIN_ADDR, "")
            .with(MemberSettings.AWAIT_ADMISSION, "false")
            .with(Settings.BOOTSTRAP, "true");
  }

  private Path data() {
    return configuration.value(Settings.DATA_DIR);
  }

  private @Nullable MasterKeys masters() {
    return EncryptionSettings.retryingMasterKeys(configuration, System.getenv(), log);
  }

  private DataKeys keys() throws IOException, UnreadableBytesException {
    return StoredKeys.of(data(), masters()).keys();
  }

  private OfflineRaftMember member(DataKeys keys) {
    return new NodeFolders(0, data(), configuration.raftFolder(), keys).member();
  }
}
