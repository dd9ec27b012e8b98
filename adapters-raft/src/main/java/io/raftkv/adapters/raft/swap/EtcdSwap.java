package io.raftkv.adapters.raft.swap;

import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.network.EtcdProbe;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.NetworkOptions;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.swap.SwapRule.Step;
import io.raftkv.adapters.raft.swap.SwapStatus.Stage;
import io.raftkv.application.syntax.PeerAddress;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * One member's part in a swap, before its node starts. The member follows {@link SwapRule} until it
 * has the seed of a majority, or finds that the cluster has begun without it.
 */
public final class EtcdSwap {

  private static final Logger LOG = LogManager.getLogger(EtcdSwap.class);

  private static final Duration PAUSE = Duration.ofMillis(50);

  /** The time after which a new reason for a wait is logged. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  private static final Duration WARNING_PERIOD = Duration.ofSeconds(10);

  /** The time for which a majority waits for the other voters, so that they need not join anew. */
  private static final Duration FOR_SILENT_VOTERS = Duration.ofSeconds(1);

  private static final Duration FOR_FETCHING_VOTERS = Duration.ofSeconds(10);

  private final SwapFolder folder;
  private final EtcdProbe probe;
  private final PeerCalls peers;
  private final SwapCalls calls;

  /** The addresses to ask. A member that was far behind learns of new members from the others. */
  private final Set<String> addresses = ConcurrentHashMap.newKeySet();

  /** The last report of each member, by its id. A member is silent while its node starts. */
  private final Map<Long, SwapStatus> lastHeard = new ConcurrentHashMap<>();

  private volatile SwapStatus own;
  private long warnedNanos = System.nanoTime();
  private String lastWarning = "";

  private EtcdSwap(PeerNetwork network, EtcdProbe probe, SwapFolder folder) {
    this.folder = folder;
    this.probe = probe;
    peers = new PeerCalls(network.connections(), "");
    calls = new SwapCalls(peers);
    own =
        new SwapStatus(
                Stage.UNDECIDED,
                folder.etcdCluster(),
                folder.member(),
                folder.position(),
                folder.voters(),
                null,
                SwapStatus.NO_KEY)
            .with(Stage.UNDECIDED, folder.stored());
    note(own);
  }

  /**
   * Opens the peer port, and blocks until the folder is ready for the node. Closes the port again.
   *
   * @throws IOException if the port cannot be opened, or the disk fails
   */
  public static void run(NetworkOptions options, EtcdProbe probe, SwapFolder folder)
      throws IOException {
    try (PeerNetwork network = new PeerNetwork(options, () -> null)) {
      EtcdSwap swap = new EtcdSwap(network, probe, folder);
      network.groups().add("", new SwapHandler(() -> swap.own, swap::note, folder));
      network.listen();
      while (!swap.takeStep()) {
        pause();
      }
    }
  }

  private void note(SwapStatus status) {
    if (status.etcdCluster() != folder.etcdCluster()
        || Math.max(addresses.size(), lastHeard.size()) > PeerNetwork.CONNECTIONS_MAX) {
      return;
    }
    lastHeard.put(status.member().id(), status);
    status.voters().stream()
        .map(FormerMember::address)
        .filter(PeerAddress::isValid)
        .limit(PeerNetwork.CONNECTIONS_MAX)
        .forEach(addresses::add);
  }

  private List<SwapStatus> ask() {
    List<SwapStatus> answers = calls.ask(own, addresses);
    answers.forEach(this::note);
    return answers;
  }

  /** Returns whether the folder is ready. */
  private boolean takeStep() throws IOException {
    List<SwapStatus> answers = ask();
    Step step = SwapRule.next(own, folder.committed(), answers);
    boolean hasHadLeader = answers.stream().anyMatch(SwapStatus::hasHadLeader);
    switch (!hasHadLeader && wasHeldByMajority() ? new Step.Start() : step) {
      case Step.Wait(String reason) -> warn(reason, answers);
      case Step.Convert _ -> convert(answers);
      case Step.Fetch(SwapStatus holder) -> fetch(holder);
      case Step.Start _ -> {
        awaitOtherVoters(answers);
        return true;
      }
      case Step.Join(Seed seed) -> {
        LOG.warn("the other members serve already, and have a newer state: this one joins them");
        own = own.with(Stage.JOINING, null);
        folder.join(seed);
        return true;
      }
    }
    return false;
  }

  private boolean wasHeldByMajority() {
    Seed seed = own.seed();
    lastHeard.put(own.member().id(), own);
    return seed != null && SwapRule.isHeldByMajority(seed, List.copyOf(lastHeard.values()));
  }

  private void convert(List<SwapStatus> answers) throws IOException {
    String etcd = runningEtcd(answers);
    if (etcd != null) {
      warn(etcd, answers);
      return;
    }
    if (!(SwapRule.next(own, folder.committed(), ask()) instanceof Step.Convert)) {
      return; // a probe may take seconds, in which members come and go
    }
    LOG.warn("this member has the most advanced log of etcd, up to {}", own.position().describe());
    own = own.with(Stage.CONVERTING, null);
    List<FormerMember> answering = new ArrayList<>(List.of(own.member()));
    answers.stream()
        .filter(one -> one.etcdCluster() == own.etcdCluster())
        .forEach(one -> answering.add(one.member()));
    own = own.with(Stage.UNDECIDED, folder.convert(answering));
  }

  private void fetch(SwapStatus holder) throws IOException {
    Seed seed = Objects.requireNonNull(holder.seed());
    var request = new PeerMessage.FetchSnapshot(holder.snapshotKey(), 0, true);
    String failure = "it has moved on";
    // A broken transfer begins again, since another member may have the best seed by then.
    try (InputStream in = peers.snapshot(holder.member().address(), request, () -> false)) {
      own = own.with(Stage.UNDECIDED, null);
      if (folder.adopt(seed, in)) {
        own = own.with(Stage.UNDECIDED, seed);
        return;
      }
    } catch (IOException e) {
      failure = String.valueOf(e.getMessage());
    }
    warn("the state of " + holder.member().name() + " was not stored: " + failure, List.of(holder));
  }

  private void awaitOtherVoters(List<SwapStatus> first) throws InterruptedIOException {
    Seed seed = Objects.requireNonNull(own.seed());
    long began = System.nanoTime();
    for (List<SwapStatus> answers = first; !hasOnlyHolders(seed); answers = ask()) {
      boolean isFetching =
          answers.stream().anyMatch(one -> one.member().isIn(seed.voters()) && !one.holds(seed));
      if (answers.stream().anyMatch(SwapStatus::hasHadLeader)
          || System.nanoTime() - began
              > (isFetching ? FOR_FETCHING_VOTERS : FOR_SILENT_VOTERS).toNanos()) {
        return;
      }
      pause();
    }
  }

  private boolean hasOnlyHolders(Seed seed) {
    return seed.voters().stream()
        .map(voter -> lastHeard.get(voter.id()))
        .allMatch(status -> status != null && status.holds(seed));
  }

  /** Returns the warning about a silent voter that still runs etcd, or null. Blocks. */
  private @Nullable String runningEtcd(List<SwapStatus> answers) {
    return own.voters().stream()
        .filter(voter -> voter.id() != own.member().id())
        .filter(voter -> answers.stream().noneMatch(one -> one.member().id() == voter.id()))
        .map(FormerMember::address)
        .filter(address -> probe.ask(address, own.etcdCluster()) == EtcdProbe.Answer.YES)
        .map(EtcdProbe::stillRunsAt)
        .findFirst()
        .orElse(null);
  }

  /** Logs why the member waits: soon after each change, and then regularly. */
  private void warn(String reason, List<SwapStatus> answers) {
    Duration pause = reason.equals(lastWarning) ? WARNING_PERIOD : QUIET;
    if (System.nanoTime() - warnedNanos >= pause.toNanos()) {
      String etcd = runningEtcd(answers);
      LOG.warn("this member comes from etcd, and waits: {}", etcd == null ? reason : etcd);
      lastWarning = reason;
      warnedNanos = System.nanoTime();
    }
  }

  private static void pause() throws InterruptedIOException {
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the start was interrupted");
    }
  }
}
