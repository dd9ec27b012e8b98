package io.raftkv.adapters.raft.swap;

import io.raftkv.adapters.raft.swap.SwapStatus.Stage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The next step of a member in a swap, as a pure function of the members' reports.
 *
 * <p>Storing a seed is a vote for it. A member stores none that ends before its own log, until a
 * majority has stored it. So the seed of a majority has all writes that etcd has acknowledged. Two
 * seeds give two cluster ids, and a member with an entry never changes its cluster. So only one of
 * those clusters can ever commit.
 */
final class SwapRule {

  private static final Comparator<SwapStatus> MOST_ADVANCED =
      Comparator.comparing(SwapStatus::position)
          .thenComparing(one -> one.stage() == Stage.CONVERTING)
          .thenComparingLong(one -> one.member().id());

  private static final Comparator<Seed> BEST_SEED =
      Comparator.comparing(Seed::position).thenComparing(Seed::id);

  private SwapRule() {}

  /** A step. */
  sealed interface Step {
    /** The member asks again. */
    record Wait(String reason) implements Step {}

    /** The member converts its own files. */
    record Convert() implements Step {}

    /** The member stores the seed of another one. */
    record Fetch(SwapStatus holder) implements Step {}

    /** The member starts with the seed that it has. */
    record Start() implements Step {}

    /** The member starts without data, and joins the cluster that began with the seed. */
    record Join(Seed seed) implements Step {}
  }

  /**
   * Returns the step of a member that has had no leader.
   *
   * @param committed the last entry of etcd that the member knows to be committed
   */
  static Step next(SwapStatus own, EtcdPosition committed, List<SwapStatus> answers) {
    List<SwapStatus> all = new ArrayList<>(List.of(own));
    answers.stream()
        .filter(one -> one.etcdCluster() == own.etcdCluster() && one.stage() != Stage.JOINING)
        .forEach(all::add);
    List<SwapStatus> led = all.stream().filter(SwapStatus::hasHadLeader).toList();
    if (!led.isEmpty()) {
      return toward(own, committed, led);
    }
    SwapStatus ofMajority = holderOf(all, seed -> isHeldByMajority(seed, all));
    if (ofMajority != null) {
      return own.holds(ofMajority.seed()) ? new Step.Start() : fetch(own, ofMajority);
    }
    for (SwapStatus other : answers) {
      if (other.hasHadLeader() && isAtAddressOfVoter(other, own)) {
        return besideOtherCluster(other);
      }
    }
    return compare(own, all);
  }

  private static Step toward(SwapStatus own, EtcdPosition committed, List<SwapStatus> led) {
    if (led.stream().anyMatch(one -> own.holds(one.seed()))) {
      return new Step.Start();
    }
    for (SwapStatus other : led) {
      if (committed.isAfter(other.position())) {
        return new Step.Wait(
            "etcd has run since the swap of "
                + other.member().name()
                + ", whose cluster lacks the later writes. To keep them, stop all members of that"
                + " cluster, put them back to etcd's files, and start them again");
      }
      // A restore with the same token gives etcd's cluster the same id again.
      if (other.stage() != Stage.ADMITTING
          || (own.position().isNew() && !own.position().equals(other.position()))) {
        return besideOtherCluster(other);
      }
    }
    return new Step.Join(Objects.requireNonNull(led.getFirst().seed()));
  }

  private static Step besideOtherCluster(SwapStatus other) {
    return new Step.Wait(
        other.member().name()
            + " belongs to a cluster that has had a leader, and does not expect these data. This"
            + " node waits until all members of that cluster have stopped. If that cluster is the"
            + " right one, remove this member from it, move its folders away, and add it again");
  }

  private static boolean isAtAddressOfVoter(SwapStatus other, SwapStatus own) {
    return own.voters().stream().anyMatch(one -> one.address().equals(other.member().address()));
  }

  static boolean isHeldByMajority(Seed seed, List<SwapStatus> all) {
    return FormerMember.isMajority(seed.voters(), id -> has(all, id, one -> one.holds(seed)));
  }

  /** Returns a member with the best seed that meets the condition, or null. */
  private static @Nullable SwapStatus holderOf(List<SwapStatus> all, Predicate<Seed> condition) {
    return all.stream()
        .filter(one -> one.seed() != null && condition.test(one.seed()))
        .max(Comparator.comparing(one -> Objects.requireNonNull(one.seed()), BEST_SEED))
        .orElse(null);
  }

  private static Step fetch(SwapStatus own, SwapStatus holder) {
    return own.member().isIn(Objects.requireNonNull(holder.seed()).voters())
        ? new Step.Fetch(holder)
        : new Step.Wait("it is no voter, and joins once the voters have a leader");
  }

  private static Step compare(SwapStatus own, List<SwapStatus> all) {
    SwapStatus best =
        all.stream().filter(one -> one.member().isIn(one.voters())).max(MOST_ADVANCED).orElse(null);
    if (best == null) {
      return new Step.Wait("no voter answers; swap the program on all members");
    }
    SwapStatus holder = holderOf(all, seed -> !best.position().isAfter(seed.position()));
    Seed seed = holder == null ? null : holder.seed();
    if (holder != null && seed != null) {
      return own.holds(seed) || own.position().isAfter(seed.position())
          ? lacksMajority(
              seed.voters(), all, one -> one.holds(seed), "have stored the converted state")
          : fetch(own, holder);
    }
    Predicate<SwapStatus> counts = one -> !one.position().isAfter(best.position());
    if (!FormerMember.isMajority(best.voters(), id -> has(all, id, counts))) {
      return lacksMajority(best.voters(), all, counts, "have answered");
    }
    return best.equals(own)
        ? new Step.Convert()
        : new Step.Wait(
            best.member().name() + " has the most advanced log of etcd, and converts it");
  }

  private static boolean has(List<SwapStatus> all, long id, Predicate<SwapStatus> condition) {
    return all.stream().anyMatch(one -> one.member().id() == id && condition.test(one));
  }

  private static Step lacksMajority(
      List<FormerMember> voters, List<SwapStatus> all, Predicate<SwapStatus> counts, String what) {
    return new Step.Wait(
        voters.stream()
            .filter(voter -> !has(all, voter.id(), counts))
            .map(voter -> voter.name() + " at " + voter.address())
            .collect(
                Collectors.joining(
                    ", ",
                    "too few voters " + what + "; missing: ",
                    ". Swap the program on all members, and check the peer TLS. If a majority is"
                        + " gone for good, start bin/etcd once with --force-new-cluster")));
  }
}
