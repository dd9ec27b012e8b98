package io.raftkv.bootstrap.etcd.convert;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.adapters.raft.swap.EtcdPosition;
import io.raftkv.adapters.raft.swap.FormerMember;
import io.raftkv.adapters.raft.swap.Seed;
import io.raftkv.adapters.raft.swap.SwapFolder;
import io.raftkv.adapters.storage.directory.ConversionMark;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.EtcdPeers;
import io.raftkv.adapters.storage.directory.MemberFolder;
import io.raftkv.adapters.storage.keyring.StoredKeys;
import io.raftkv.adapters.storage.offline.restore.Conversion;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.application.syntax.PeerAddress;
import io.raftkv.bolt.DamagedFileException;
import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.hash.AppliedState;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The conversion of etcd's files at a start of {@code bin/etcd}, by a lone member or in a swap with
 * the others. It only reads those files, and replaces the node's disposable data.
 */
public final class StartConversion implements SwapFolder {

  /** The address that etcdutl gives a restored member if its flags name none. */
  private static final String DEFAULT_ADDRESS = "localhost:2380";

  private final MemberFolder folder;
  private final Conversion conversion;
  private final Configuration configuration;
  private final Consumer<String> report;
  private final OfflineMember member;
  private final @Nullable MasterKeys masters;
  private final String fingerprint;
  private final StoppedEtcd etcd;
  private final boolean forcesNewCluster;
  private final List<EtcdMember> members;
  private final FormerMember own;

  /**
   * Reads etcd's log and members.
   *
   * @param masters null for a folder without encryption
   * @throws ToolException if the conversion is refused
   */
  public StartConversion(
      MemberFolder folder,
      Configuration configuration,
      boolean forcesNewCluster,
      OfflineMember member,
      @Nullable MasterKeys masters,
      Consumer<String> report)
      throws IOException {
    this.folder = folder;
    this.configuration = configuration;
    this.forcesNewCluster = forcesNewCluster;
    this.member = member;
    this.masters = masters;
    this.report = report;
    conversion = new Conversion(folder.data());
    fingerprint = folder.etcd().fingerprint();
    try {
      etcd = StoppedEtcd.read(folder.etcd(), folder.walFolder());
      members = forcesNewCluster ? etcd.membership().presumed() : etcd.membership().members();
    } catch (DamagedFileException | InvalidProtocolBufferException e) {
      throw damaged(e);
    }
    own = ownMember();
    etcd.leftBehind().forEach(report);
  }

  /** Returns whether the member needs no other one to convert. */
  public boolean isAlone() {
    return forcesNewCluster
        || members.stream().allMatch(one -> one.isLearner() != (one.id() == etcd.log().memberId()));
  }

  private FormerMember ownMember() {
    String name = configuration.value(Settings.NODE_ID);
    EtcdMember stored = etcd.ownAmong(members);
    if (isAlone()) { // no voter knows this member, so the flags may rename and move it
      boolean isMoved =
          stored == null
              || stored.urls().isEmpty()
              || stored.address().equals(DEFAULT_ADDRESS)
              || configuration.isSet(EtcdSettings.ADVERTISE_PEER_URLS);
      return new FormerMember(
          etcd.log().memberId(),
          name,
          stored == null || isMoved
              ? configuration.value(Settings.RAFT_ADDR).toString()
              : stored.address());
    }
    if (stored == null) {
      throw refused(
          "its member was removed; once the other members serve, move "
              + folder.etcd().member()
              + " away, and add this member again");
    }
    if (!stored.name().isEmpty() && !stored.name().equals(name)) {
      throw refused(
          "the other members know it as " + stored.name() + "; start it with that --name");
    }
    return new FormerMember(stored.id(), name, stored.address());
  }

  @Override
  public long etcdCluster() {
    return etcd.log().clusterId();
  }

  @Override
  public FormerMember member() {
    return own;
  }

  @Override
  public EtcdPosition position() {
    return etcd.position();
  }

  @Override
  public EtcdPosition committed() {
    return etcd.log().committed();
  }

  @Override
  public List<FormerMember> voters() {
    return isAlone() ? List.of(own) : listed(false, List.of(own));
  }

  private List<FormerMember> listed(boolean learners, List<FormerMember> answering) {
    return members.stream()
        .filter(one -> one.isLearner() == learners && !forcesNewCluster)
        .map(
            one ->
                answering.stream()
                    .filter(other -> other.id() == one.id())
                    .map(other -> new FormerMember(one.id(), other.name(), one.address()))
                    .findAny()
                    .orElseGet(one::former))
        .toList();
  }

  @Override
  public @Nullable Seed stored() {
    ConversionMark mark = DataDirectory.read(folder.data()).seedMark();
    boolean isCurrent = mark.fingerprint().equals(fingerprint) && !folder.keepsOriginal();
    return isCurrent ? Seed.parse(mark.origin()) : null;
  }

  @Override
  public Seed convert(List<FormerMember> answering) throws IOException {
    report.accept("converting the data of etcd in " + folder.root() + "; its files are kept");
    List<FormerMember> voters = isAlone() ? List.of(own) : listed(false, answering);
    Seed seed =
        new Seed(UUID.randomUUID(), etcdCluster(), position(), voters, listed(true, answering));
    try (EtcdDatabase database = etcd.openDatabase()) {
      checkMembers(Stream.concat(voters.stream(), seed.learners().stream()).toList());
      EtcdStore store = etcd.replay(database);
      EtcdState state =
          EtcdState.of(store, store.auth().isEnabled() ? AuthEnabled.WITHOUT_SECRET : null);
      discard();
      conversion.write(state.state(), state.history(), masters);
      // In a swap the members have looked for a running etcd already.
      complete(seed, isAlone() && !forcesNewCluster ? etcd.membership().peers() : EtcdPeers.NONE);
      report.accept("Converted " + String.join("; ", state.contents()));
      report.accept(EtcdState.describe(state.state().view()));
      return seed;
    } catch (DamagedFileException | InvalidProtocolBufferException e) {
      throw damaged(e);
    } catch (InexactEntryException e) {
      throw refused(e.getMessage() + "; " + advice());
    } catch (IllegalArgumentException e) {
      throw refused(e.getMessage() + "; change that in etcd");
    }
  }

  /**
   * Checks that RaftKV can tell these members apart, and call them.
   *
   * @throws IllegalArgumentException if it cannot
   */
  static void checkMembers(List<FormerMember> members) {
    Set<String> names = new HashSet<>();
    for (FormerMember one : members) {
      if (!names.add(one.name())) {
        throw new IllegalArgumentException("two members have the name " + one.name());
      }
      if (!PeerAddress.isValid(one.address())) {
        throw new IllegalArgumentException(
            "RaftKV cannot call the member " + one.name() + " at " + one.address());
      }
    }
  }

  @Override
  public boolean adopt(Seed seed, InputStream snapshot) throws IOException {
    discard();
    AppliedState view = conversion.adopt(snapshot, masters);
    boolean isSeed = view.appliedTerm() == 0; // the other member's cluster may have begun meanwhile
    if (isSeed) {
      complete(seed, EtcdPeers.NONE);
      report.accept("took another member's " + EtcdState.describe(view));
    }
    return isSeed;
  }

  @Override
  public void join(Seed seed) throws IOException {
    discard();
    conversion.awaitAdmission(fingerprint, seed.text());
  }

  @Override
  public InputStream openSnapshot() throws IOException {
    try {
      return conversion.openSnapshot(StoredKeys.of(folder.data(), masters).keys());
    } catch (UnreadableBytesException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void discard() throws IOException {
    try {
      conversion.discard(member, configuration.raftFolder());
    } catch (UnreadableBytesException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void complete(Seed seed, EtcdPeers peers) throws IOException {
    if (!folder.etcd().fingerprint().equals(fingerprint)) {
      throw refused("etcd was started meanwhile; stop it");
    }
    conversion.complete(fingerprint, seed.initialMembers(), seed.text(), peers);
  }

  private String advice() {
    return StoppedEtcd.RUN_ETCD_AGAIN + ", and start RaftKV again";
  }

  private ToolException damaged(IOException e) {
    return refused(
        e.getMessage()
            + "; if the other members serve, remove this one, move its folders away, and add it again. Otherwise"
            + " restore a snapshot with etcdutl, or "
            + advice());
  }

  private ToolException refused(String why) {
    return new ToolException(ToolException.FAILED, folder.root() + " cannot be converted: " + why);
  }
}
