package io.raftkv.application.shard.rpc;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.shard.TransferredKey;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A request between nodes about the group of a shard, sent to a node that has a replica of it.
 *
 * @param shard the id of the shard
 */
public record ShardRequest(long shard, Body body) {
  /** The operation that is requested. */
  public sealed interface Body
      permits Execute,
          LookupOutcome,
          CheckOwnership,
          ListLeaseKeys,
          EndCopy,
          Propose,
          PrepareAndRead,
          ReadChanges,
          SyncAuthState,
          ImageRequest,
          FeedRequest,
          StatsRequest {}

  /**
   * Asks to execute a client's request at the group, as for one of the node's own clients.
   *
   * @param nextEpoch the first transfer epoch that the sender's shard map does not know. A group
   *     that has taken part in it refuses a write with an id. 0 if the sender sends none
   * @param changes takes the place of the request, on a node that knows this component
   * @param sizes does the same
   * @param revision does the same
   */
  public record Execute(
      RequestContext context,
      KvRequest<?> request,
      long nextEpoch,
      KvRequest.@Nullable ListChanges changes,
      KvRequest.@Nullable ListSizes sizes,
      KvRequest.@Nullable ReadRevision revision)
      implements Body {
    private static final KvRequest.Scan NO_KEYS =
        new KvRequest.Scan(new PageQuery(List.of(), 0, false, 1, 0, ReadConsistency.STALE));

    public Execute(RequestContext context, KvRequest<?> request, long nextEpoch) {
      this(context, request, nextEpoch, null, null, null);
    }

    /** Creates a request that does not depend on the sender's shard map. */
    public Execute(RequestContext context, KvRequest<?> request) {
      this(context, request, 0);
    }

    /**
     * Wraps a read. On the wire, three kinds have components of their own, beside a scan of no
     * keys.
     */
    public static Execute reading(RequestContext context, KvRequest.Read<?> read) {
      return switch (read) {
        case KvRequest.ListChanges list -> new Execute(context, NO_KEYS, 0, list, null, null);
        case KvRequest.ListSizes list -> new Execute(context, NO_KEYS, 0, null, list, null);
        case KvRequest.ReadRevision one -> new Execute(context, NO_KEYS, 0, null, null, one);
        default -> new Execute(context, read);
      };
    }

    /** Returns the request to execute. */
    public KvRequest<?> wanted() {
      if (revision != null) {
        return revision;
      }
      if (sizes != null) {
        return sizes;
      }
      return changes == null ? request : changes;
    }
  }

  /**
   * Asks for the outcome of a client's request.
   *
   * @param epoch the transfer epoch after which the group could no longer apply the request. A
   *     replica that has not come so far catches up first
   */
  public record LookupOutcome(String client, long sequence, long epoch, long fingerprint)
      implements Body {}

  /** Asks whether the group serves the keys. */
  public record CheckOwnership(KeyRange keys) implements Body {}

  /**
   * Asks for keys that are attached to a lease.
   *
   * @param lease the id of the lease; 0 for all leases
   */
  public record ListLeaseKeys(long lease, KeyRanges within, int keysAtMost) implements Body {}

  /** Asks to end the copy of a lease that has ended. */
  public record EndCopy(TransferredKey.LeaseCopy lease) implements Body {}

  /**
   * Asks to bring the group's auth state up to this revision of the first group's. The reply is
   * {@code Ownership}, and says whether the group has reached the revision.
   */
  public record SyncAuthState(long revision) implements Body {}

  /** Asks to apply a command of the store itself. */
  public record Propose(
      Command.Internal command, @Nullable ChangeLabel label, @Nullable UUID author)
      implements Body {
    /** Creates the request for a command without a label. */
    public Propose(Command.Internal command) {
      this(command, null, null);
    }

    /** Returns the command for the log. */
    public Command labeled() {
      return label == null ? command : new Command.Labeled(label, author, command);
    }
  }

  /**
   * Asks to prepare a transaction's intent on keys, and to send the keys.
   *
   * @param leases the leases that the transaction names. The group gets copies of those that exist,
   *     and ends its copies of the others
   */
  public record PrepareAndRead(TwoPhaseCommand.Prepare prepare, List<Long> leases) implements Body {
    public PrepareAndRead {
      leases = List.copyOf(leases);
    }
  }

  /**
   * Asks for the group's next records of the change log, after a linearizable barrier.
   *
   * @param wholeBytesMax the size above which a record comes in pieces; 0 from a node that knows no
   *     pieces
   */
  public record ReadChanges(ChangeCursor after, long bytesMax, long wholeBytesMax)
      implements Body {}
}
