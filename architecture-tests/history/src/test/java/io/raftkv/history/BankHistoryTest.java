package io.raftkv.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.history.BankHistory.Account;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The check of transfers accepts a sound history, and finds each kind of violation. */
final class BankHistoryTest {
  private static final Account A = new Account(0, 0, 0);
  private static final Account B = new Account(1, 0, 0);

  private final BankHistory history = new BankHistory();

  @BeforeEach
  void transfer() {
    history.transferred(A.plus(-5), B.plus(5), 10);
  }

  private void assertFinds(String... kinds) {
    assertEquals(
        List.of(kinds),
        history.violations().stream()
            .map(violation -> violation.substring(0, violation.indexOf(':')))
            .distinct()
            .toList());
  }

  @Test
  void anEarlierAuditMaySeeAllOrNothing() {
    history.audited(List.of(A, B), 9);
    history.audited(List.of(A.plus(-5), B.plus(5)), 9);
    assertFinds();
  }

  @Test
  void findsALostTransfer() {
    history.audited(List.of(A, B), 11);
    assertFinds("lost");
  }

  @Test
  void findsHalfATransfer() {
    history.audited(List.of(A.plus(-5), B), 9);
    assertFinds("wrong sum", "torn");
  }

  @Test
  void findsADoubledTransfer() {
    history.audited(List.of(A.plus(-5).plus(-5), B.plus(5).plus(5)), 11);
    assertFinds("unacknowledged or doubled");
  }

  @Test
  void findsARefusedTransferBetweenOthers() {
    Account from = A.plus(-5).plus(-1).plus(-2);
    Account to = B.plus(5).plus(1).plus(2);
    history.transferred(from, to, 20);
    history.audited(List.of(from, to), 21);
    assertFinds("unacknowledged or doubled");
  }

  @Test
  void findsTwoTransfersFromOneState() {
    history.transferred(A.plus(-7), B.plus(7), 12);
    assertFinds("overwritten");
  }
}
