package io.raftkv.domain.dedup;

import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import java.util.List;

/**
 * The remembered requests of one client, as snapshots contain them. Immutable.
 *
 * <p>The client {@code *} stands for a {@link UuidBlock}, and can occur several times.
 *
 * @param client the client's name; the id of its user and a slash come first if the client
 *     authenticated
 * @param lastSeenMillis the replicated time of the last request, in milliseconds since the epoch
 * @param forgottenUpTo the highest sequence number that was forgotten
 * @param requests the remembered requests, in ascending order of their sequence numbers
 */
public record ClientSession(
    String client, long lastSeenMillis, long forgottenUpTo, List<Completed> requests) {
  private static final int OWNER_CHARS = 36; // the length of a UUID

  private static final String UUIDS = "*";

  /** A request, with its {@linkplain RequestId#fingerprint fingerprint} and its outcome. */
  public record Completed(long sequence, long fingerprint, Outcome outcome) {}

  /** Rejects impossible values, and requests out of order. */
  public ClientSession {
    requests = List.copyOf(requests);
    long before = forgottenUpTo;
    for (Completed request : requests) {
      if (request.sequence() <= before) {
        throw new IllegalArgumentException("requests out of order");
      }
      before = request.sequence();
    }
    if (!isClient(client) || forgottenUpTo < 0 || lastSeenMillis < 0) {
      throw new IllegalArgumentException("impossible client");
    }
  }

  /** Returns whether some request has a fingerprint. */
  public boolean hasFingerprints() {
    return requests.stream().anyMatch(one -> one.fingerprint() != RequestId.NO_FINGERPRINT);
  }

  boolean isOfUuids() {
    return client.endsWith(UUIDS);
  }

  /** Returns the name of the blocks with the UUIDs of this client's user. */
  static String nameOfUuids(String client) {
    return client.substring(0, client.indexOf('/') + 1) + UUIDS;
  }

  private static boolean isClient(String text) {
    boolean owned = text.length() > OWNER_CHARS && text.charAt(OWNER_CHARS) == '/';
    String own = owned ? text.substring(OWNER_CHARS + 1) : text;
    return (!owned || RequestId.isClient(text.substring(0, OWNER_CHARS)))
        && (own.equals(UUIDS) || RequestId.isClient(own));
  }
}
