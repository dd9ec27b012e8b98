package io.raftkv.application.api;

import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.Principal;
import io.raftkv.domain.access.Rights;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Tenancy;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a request. Authentication creates callers. An adapter creates a {@link Peer} or an
 * {@link OtherSite} itself, after it has checked the token.
 */
public sealed interface Caller {
  /** Returns the origin of the request. */
  Origin origin();

  /** Returns the auth revision at which the caller was authenticated, or 0 if it was not. */
  default long authRevision() {
    return 0;
  }

  /** Returns what the caller may do, according to the auth state of that revision. */
  Rights rights();

  /**
   * Returns the prefix below which the caller's keys are. The caller does not see the prefix: its
   * keys look like those of a store of its own. Null if the caller sees the whole store.
   */
  default @Nullable Key root() {
    return null;
  }

  /** Returns the tenancy before which the caller sees nothing; null if it sees the whole past. */
  default @Nullable Tenancy tenancy() {
    return null;
  }

  /**
   * A caller of a server that requires no credentials. The caller may do everything.
   *
   * @param authRevision the auth revision at which authentication was disabled
   */
  record Unchecked(Origin origin, long authRevision) implements Caller {
    /** Creates a caller of a server that will never require credentials. */
    public Unchecked(Origin origin) {
      this(origin, 0);
    }

    @Override
    public Rights rights() {
      return Rights.ADMIN;
    }
  }

  /** A node that has sent the cluster's token. The node may ask to become a member. */
  record Peer(Origin origin) implements Caller {
    @Override
    public Rights rights() {
      return Rights.NONE;
    }
  }

  /** The other site, which has sent {@code standby.token}. It may do only a standby's work. */
  record OtherSite(Origin origin) implements Caller {
    @Override
    public Rights rights() {
      return new Rights(Role.READ, KeyRanges.ALL, KeyRanges.NONE);
    }
  }

  /**
   * A caller with a valid credential.
   *
   * @param authRevision the auth revision at which the credential was checked
   * @param expiresMillis the time when the token or API key expires, in milliseconds since the
   *     epoch; {@code Long.MAX_VALUE} if never
   */
  record Known(Principal principal, long authRevision, long expiresMillis, Origin origin)
      implements Caller {
    /** Returns the auth context that the caller's commands carry. */
    public AuthContext authContext() {
      return new AuthContext(principal.actor(), authRevision);
    }

    @Override
    public Rights rights() {
      return principal.rights();
    }

    @Override
    public @Nullable Key root() {
      return principal.scope().root();
    }

    @Override
    public @Nullable Tenancy tenancy() {
      return principal.scope().tenancy();
    }
  }
}
