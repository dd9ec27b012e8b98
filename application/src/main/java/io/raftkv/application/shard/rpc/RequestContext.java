package io.raftkv.application.shard.rpc;

import io.raftkv.application.api.Caller;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.access.AuthContext;
import org.jspecify.annotations.Nullable;

/**
 * The caller of a request, as far as a group has to know it. The caller was admitted before.
 *
 * @param authContext what the caller's writes carry; null if the server requires no credentials
 * @param authRevision the revision of the auth state by which the caller was authorized
 */
public record RequestContext(
    @Nullable AuthContext authContext, long authRevision, RequestTrace trace) {
  /** Returns what the groups know of the caller. */
  public static RequestContext of(Caller caller) {
    return new RequestContext(
        caller instanceof Caller.Known known ? known.authContext() : null,
        caller.authRevision(),
        caller.origin().trace());
  }
}
