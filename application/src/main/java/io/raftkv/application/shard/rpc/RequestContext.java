package io.raftkv.application.shard.rpc;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.kv.Arrival;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.label.ChangeLabel;
import org.jspecify.annotations.Nullable;

/**
 * The caller of a request, as far as a group has to know it. The caller was admitted before.
 *
 * @param authContext what the caller's writes carry; null if the server requires no credentials
 * @param authRevision the revision of the auth state by which the caller was authorized
 * @param before the transfer before which the group is to read keys that it has released; null if
 *     the group is to serve the keys now
 * @param knowsBlocks always true; 1.3.0 reads this component
 * @param label what the history is to say about the caller's writes; null if nothing
 */
public record RequestContext(
    @Nullable AuthContext authContext,
    long authRevision,
    RequestTrace trace,
    @Nullable Arrival before,
    boolean knowsBlocks,
    @Nullable ChangeLabel label) {
  /** Creates the context for the group that serves the keys now. */
  public RequestContext(@Nullable AuthContext authContext, long authRevision, RequestTrace trace) {
    this(authContext, authRevision, trace, null, true, null);
  }

  /** Returns the context for the group that had the keys before. */
  public RequestContext withBefore(Arrival arrival) {
    return new RequestContext(authContext, authRevision, trace, arrival, knowsBlocks, label);
  }

  public RequestContext withLabel(@Nullable ChangeLabel other) {
    return new RequestContext(authContext, authRevision, trace, before, knowsBlocks, other);
  }

  /** Returns what the groups know of the caller. */
  public static RequestContext of(Caller caller) {
    return new RequestContext(
        caller instanceof Caller.Known known ? known.authContext() : null,
        caller.authRevision(),
        caller.origin().trace(),
        null,
        true,
        caller.origin().label());
  }
}
