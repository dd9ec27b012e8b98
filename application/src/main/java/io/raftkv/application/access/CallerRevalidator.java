package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.clock.StoreTime;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Principal;
import io.raftkv.domain.access.Resolution;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Authenticates callers again who were admitted earlier, against the auth state that this node has
 * applied now. Thread-safe.
 */
public final class CallerRevalidator {
  private final Supplier<AuthState> authState;
  private final BooleanSupplier requiresCredentials;
  private final InstantSource clock;

  public CallerRevalidator(Supplier<AuthState> authState, InstantSource clock) {
    this(authState, () -> false, clock);
  }

  CallerRevalidator(
      Supplier<AuthState> authState, BooleanSupplier requiresCredentials, InstantSource clock) {
    this.requiresCredentials = requiresCredentials;
    this.authState = authState;
    this.clock = clock;
  }

  /** A caller as the auth state knows it now. */
  public sealed interface Refreshed {
    /** The caller is still known, perhaps with another role or scope. */
    record Valid(Caller caller) implements Refreshed {}

    /** The caller's credential is no longer valid. */
    record Rejected(Denial why) implements Refreshed {}
  }

  /** Returns whether the auth state is unchanged since the caller was authenticated. */
  boolean isCurrent(Caller caller) {
    return authState.get().revision() == caller.authRevision()
        && !(caller instanceof Caller.Unchecked && requiresCredentials.getAsBoolean());
  }

  /** Returns whether the caller's credential has reached its own expiry time. */
  boolean hasExpired(Caller caller) {
    return caller instanceof Caller.Known known
        && known.expiresMillis() != Long.MAX_VALUE
        && known.expiresMillis() <= StoreTime.of(clock).latestMillis(Long.MAX_VALUE);
  }

  /** Authenticates the caller again. */
  public Refreshed refreshed(Caller caller) {
    AuthState now = authState.get();
    long revision = now.revision(); // read first: a concurrent change is checked again
    return switch (caller) {
      case Caller.Known known ->
          switch (now.resolve(
              known.principal().actor(),
              CredentialTime.of(known.principal().actor(), now, clock))) {
            case Resolution.Known(Principal principal) ->
                new Refreshed.Valid(
                    new Caller.Known(principal, revision, known.expiresMillis(), known.origin()));
            case Resolution.Rejected(Denial why) -> new Refreshed.Rejected(why);
          };
      case Caller.Unchecked(Origin origin, long _) ->
          now.isAuthEnabled() || requiresCredentials.getAsBoolean()
              ? new Refreshed.Rejected(Denial.NO_CREDENTIAL)
              : new Refreshed.Valid(new Caller.Unchecked(origin, revision));
      case Caller.Peer _, Caller.OtherSite _ -> new Refreshed.Valid(caller);
    };
  }
}
