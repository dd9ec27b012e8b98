package io.raftkv.bootstrap.tools.convert;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.adapters.storage.directory.EtcdFiles;
import io.raftkv.adapters.storage.directory.EtcdPeers;
import io.raftkv.adapters.storage.directory.MemberFolder;
import io.raftkv.adapters.storage.offline.restore.Conversion;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.bolt.DamagedFileException;
import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.MemberList;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.domain.access.AuthEnabled;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The conversion of etcd's files at a start of {@code bin/etcd}. It only reads them. */
public final class StartConversion {
  /** The address that etcdutl gives a restored member if its flags name none. */
  private static final String DEFAULT_ADDRESS = "localhost:2380";

  private final MemberFolder folder;
  private final Configuration configuration;
  private final boolean forcesNewCluster;

  public StartConversion(
      MemberFolder folder, Configuration configuration, boolean forcesNewCluster) {
    this.folder = folder;
    this.configuration = configuration;
    this.forcesNewCluster = forcesNewCluster;
  }

  /**
   * Replaces the node's disposable data, once all checks have passed. Returns the node's address.
   *
   * @param masters null for a folder without encryption
   * @throws ToolException if the conversion is refused
   */
  public String run(OfflineMember member, @Nullable MasterKeys masters, Consumer<String> report)
      throws IOException, UnreadableBytesException {
    EtcdFiles source = folder.etcd();
    String advice =
        "run etcd itself once more, "
            + (forcesNewCluster ? "with --force-new-cluster" : "on all members")
            + " and without clients, put any key, stop etcd with SIGTERM, and start RaftKV again";
    String fingerprint = source.fingerprint();
    EtcdLog log = EtcdLog.ofStopped(source, folder.walFolder());
    try (EtcdDatabase database = new EtcdDatabase(FileChannel.open(source.database()), false)) {
      StoppedEtcd etcd = StoppedEtcd.check(source, log, database, forcesNewCluster, advice);
      Map<String, String> members = members(etcd);
      EtcdState state =
          EtcdState.of(
              database, EtcdUsers.isAuthEnabled(database) ? AuthEnabled.WITHOUT_SECRET : null);
      Conversion conversion = new Conversion(folder.data());
      conversion.discard(member, configuration.raftFolder());
      conversion.write(state.state(), state.history(), masters);
      if (!source.fingerprint().equals(fingerprint)) {
        throw refused("etcd was started meanwhile; stop it");
      }
      conversion.complete(
          fingerprint,
          members,
          EtcdMember.idsOf(database),
          forcesNewCluster ? EtcdPeers.NONE : etcd.membership().peers());
      state.summary().forEach(report);
      return Objects.requireNonNull(members.get(configuration.value(Settings.NODE_ID)));
    } catch (DamagedFileException | InvalidProtocolBufferException e) {
      throw refused(e.getMessage() + "; restore a snapshot with etcdutl, or " + advice);
    } catch (IllegalArgumentException e) {
      throw refused(e.getMessage() + "; change that in etcd");
    }
  }

  /** Returns the addresses of the new cluster's members, by name. */
  private Map<String, String> members(StoppedEtcd etcd) throws DamagedFileException {
    String name = configuration.value(Settings.NODE_ID);
    List<EtcdMember> all =
        forcesNewCluster ? etcd.membership().presumed() : etcd.membership().members();
    List<EtcdMember> voters = all.stream().filter(one -> !one.isLearner()).toList();
    EtcdMember own =
        voters.stream().filter(one -> one.id() == etcd.memberId()).findAny().orElse(null);
    if (forcesNewCluster || (own != null && voters.size() == 1)) {
      // No peer knows this member, so the flags may rename and move it.
      return Map.of(
          name,
          own == null
                  || own.urls().isEmpty()
                  || own.address().equals(DEFAULT_ADDRESS)
                  || configuration.isSet(EtcdSettings.ADVERTISE_PEER_URLS)
              ? configuration.value(Settings.RAFT_ADDR).toString()
              : own.address());
    }
    if (own == null) {
      throw refused(
          "its member is a learner, or was removed; once the voting members serve, move "
              + folder.etcd().member()
              + " away, and add this member again");
    }
    if (voters.stream().map(EtcdMember::name).filter(one -> !one.isEmpty()).distinct().count()
        < voters.size()) {
      throw refused(
          "of the members "
              + etcd.voters()
              + ", one has never started, or two have the same name; change that in etcd");
    }
    if (!own.name().equals(name)) {
      throw refused("the other members know it as " + own.name() + "; start it with that --name");
    }
    return MemberList.parse(etcd.voters());
  }

  private ToolException refused(String why) {
    return new ToolException(ToolException.FAILED, folder.root() + " cannot be converted: " + why);
  }
}
