package io.raftkv.application.api.auth;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Refusal;
import java.util.concurrent.CompletableFuture;

/** The result of identifying a caller. */
public sealed interface AuthReply {
  /** The caller is known. */
  record Admitted(Caller caller) implements AuthReply {}

  /**
   * The caller is not known.
   *
   * @param reason a text for people: what is wrong with the credentials, but no more than the
   *     caller may learn
   */
  record Rejected(String reason) implements AuthReply {}

  /**
   * The result depends on what other nodes have acknowledged. It follows once this node has applied
   * everything that was acknowledged before the call.
   *
   * @param reply completes with one of the other results
   */
  record Later(CompletableFuture<AuthReply> reply) implements AuthReply {}

  /** The node cannot identify callers now. */
  record Unavailable(Refusal why) implements AuthReply {}
}
