package io.raftkv.domain.dedup;

import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The rules for deduplication: how a retried request is recognised, and which outcome it gets. */
public final class DedupRules {
  private DedupRules() {}

  /**
   * Returns the name under which a client's requests are remembered. The sender's id keeps them
   * apart from those of other users.
   */
  public static String clientOf(@Nullable AuthContext sender, RequestId id) {
    return sender == null ? id.client() : sender.actor().userId() + "/" + id.client();
  }

  /** Returns the user in a name that {@link #clientOf} has made; null if it has none. */
  static @Nullable UUID userOf(String client) {
    int end = client.indexOf('/');
    try {
      return end < 0 ? null : UUID.fromString(client.substring(0, end));
    } catch (IllegalArgumentException _) {
      return null; // snapshots do not check the form of the id
    }
  }

  /** Returns the outcome of a command whose id has had this outcome before. */
  public static Outcome outcomeOfRetry(Command command, Outcome known) {
    return ClientTable.outcomeOfRetry(command, known);
  }

  /** Returns whether a retry must get the same outcome again, and not have anything applied. */
  public static boolean isFinal(Outcome outcome) {
    return switch (outcome) {
      // Nothing was done, so a retry may do it.
      case Outcome.LeaseNotFound _, Outcome.NotPrimary _, Outcome.WrongShard _ -> false;
      case Outcome.RangeDeleted deleted -> deleted.next() == null; // else more commands complete it
      default -> true;
    };
  }
}
