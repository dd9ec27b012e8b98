package io.raftkv.adapters.storage.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Comparison.Operand;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Lists what version 0.1.0 can read, besides the commands of {@link EveryCommandTest}. A new kind
 * needs the next format, in which nothing else is written; docs/upgrades.md describes how.
 * Otherwise nodes of version 0.1.0 would take the new kind for damage.
 */
final class KnownToFormatOneTest {
  /**
   * The kinds that have come since. They are written with a later format, and in snapshots with
   * version 6 or later.
   */
  private static final Set<String> LATER =
      Set.of(
          "AlreadyCompacted",
          "AuthEnabled",
          "Compacted",
          "KeyOfLock",
          "Lease",
          "LeaseExists",
          "LeaseGranted",
          "LeaseNotFound",
          "LeasesEnded",
          "NamedRole",
          "NotPrimary",
          "OrderedTxnApplied",
          "RangeDeleted",
          "RevisionNotReached",
          "ShardCommandApplied",
          "ShardCommandRejected",
          "TooManyKeys",
          "WrongShard");

  private static void assertKinds(Class<?> sealed, String... kinds) {
    Set<String> known = kinds(sealed);
    known.removeAll(LATER);
    assertEquals(List.of(kinds), List.copyOf(known), sealed.getSimpleName());
  }

  private static Set<String> kinds(Class<?> sealed) {
    Set<String> kinds = new TreeSet<>();
    Arrays.stream(sealed.getPermittedSubclasses())
        .forEach(
            kind -> {
              if (kind.isSealed()) {
                kinds.addAll(kinds(kind));
              } else {
                kinds.add(kind.getSimpleName());
              }
            });
    return kinds;
  }

  @Test
  void newKindsNeedANewFormat() {
    assertKinds(Precondition.class, "Absent", "Exists", "None", "RevisionIn", "VersionIs");
    assertKinds(Operand.class, "Content", "CreateRevision", "ModRevision", "Version");
    assertKinds(Credential.class, "Certificate", "Key", "Token");
    assertKinds(AuthEntry.class, "ApiKey", "AuthRevision", "RevokedToken", "User");
    assertKinds(
        Outcome.class,
        "AccessChanged",
        "AccessRefused",
        "BatchApplied",
        "DeadlineSet",
        "Deleted",
        "Denied",
        "Expired",
        "KeyNotFound",
        "PreconditionFailed",
        "RequestForgotten",
        "RequestIdReused",
        "StoreIdSet",
        "TooManyClients",
        "TxnApplied",
        "Written");
    // From the 11th on, they are only for named roles and for updates of users.
    assertEquals(21, AccessRefusal.values().length);
    assertEquals(10, Denial.values().length); // the 10th needs authentication enabled
  }
}
