package io.raftkv.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * The history of a bank workload, with its check: transfers between accounts, and audits that read
 * all accounts at once. Each account counts its transfers, so the history shows which transfers an
 * audit has seen. Thread-safe.
 */
public final class BankHistory {
  private static final int VIOLATIONS_MAX = 20;

  private final Queue<Transfer> transfers = new ConcurrentLinkedQueue<>();
  private final Queue<Audit> audits = new ConcurrentLinkedQueue<>();

  /** The state of an account after a number of transfers. Both figures begin at 0. */
  public record Account(int number, long transfers, long balance) {
    /** Returns the account after one more transfer, which adds the amount. */
    public Account plus(long amount) {
      return new Account(number, transfers + 1, balance + amount);
    }
  }

  private record Transfer(Account from, Account to, long acknowledgedNanos) {}

  private record Audit(List<Account> accounts, long begunNanos) {
    boolean sees(Account state) {
      return accounts.get(state.number()).transfers() >= state.transfers();
    }
  }

  public BankHistory() {}

  /** Records an acknowledged transfer, with the states that it has written. */
  public void transferred(Account from, Account to, long acknowledgedNanos) {
    transfers.add(new Transfer(from, to, acknowledgedNanos));
  }

  /** Records what one transaction has read: all accounts, by ascending number. */
  public void audited(List<Account> accounts, long begunNanos) {
    audits.add(new Audit(List.copyOf(accounts), begunNanos));
  }

  /** Returns the number of acknowledged transfers. */
  public int transfers() {
    return transfers.size();
  }

  /** Returns the first violations in words. The outcome of every transfer must be known by now. */
  public List<String> violations() {
    List<String> violations = new ArrayList<>();
    Set<Account> written = new HashSet<>();
    Set<Account> turns = new HashSet<>();
    for (Transfer transfer : transfers) {
      for (Account state : List.of(transfer.from(), transfer.to())) {
        written.add(state);
        if (!turns.add(new Account(state.number(), state.transfers(), 0))) {
          violations.add("overwritten: two transfers began with the state before " + state);
        }
      }
    }
    return Stream.concat(
            violations.stream(),
            audits.stream().flatMap(audit -> violationsOf(audit, written).stream()))
        .limit(VIOLATIONS_MAX)
        .toList();
  }

  private List<String> violationsOf(Audit audit, Set<Account> written) {
    List<String> violations = new ArrayList<>();
    if (audit.accounts().stream().mapToLong(Account::balance).sum() != 0) {
      violations.add("wrong sum: " + audit);
    }
    for (Account state : audit.accounts()) {
      long known =
          written.stream()
              .filter(other -> other.number() == state.number() && audit.sees(other))
              .count();
      if (known < state.transfers() || (known > 0 && !written.contains(state))) {
        violations.add("unacknowledged or doubled: the transfers do not lead to " + state);
      }
    }
    for (Transfer transfer : transfers) {
      if (audit.sees(transfer.from()) != audit.sees(transfer.to())) {
        violations.add("torn: " + transfer + " in " + audit);
      } else if (!audit.sees(transfer.from())
          && transfer.acknowledgedNanos() < audit.begunNanos()) {
        violations.add("lost: " + transfer + " in " + audit);
      }
    }
    return violations;
  }

  @Override
  public String toString() {
    return transfers.size() + " transfers and " + audits.size() + " audits";
  }
}
