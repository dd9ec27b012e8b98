package io.raftkv.application.admission;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.namespace.Namespace;
import io.raftkv.application.problem.Problem;
import io.raftkv.domain.access.AccessPolicy;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Rights;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The decision of the {@link AdmissionControl} on a request. An API only translates it. */
public sealed interface Admission {
  /** The request is refused. */
  record Refused(Problem why) implements Admission {}

  /**
   * The decision depends on what other nodes have acknowledged. The API waits for the reply without
   * blocking, and continues on a thread of its choice.
   *
   * @param next returns the decision once the reply is there
   */
  record Later(CompletableFuture<AuthReply> reply, Function<AuthReply, Admission> next)
      implements Admission {}

  /** The request may continue. Gives access to what the caller may reach. Thread-safe. */
  final class Granted implements Admission {
    private final AdmissionControl admissionControl;
    private final Caller caller;
    private final Action action;
    private final String name;
    private final boolean authorized;

    /**
     * Creates an admission.
     *
     * @param authorized whether the caller's rights were checked
     */
    Granted(
        AdmissionControl admissionControl,
        Caller caller,
        Action action,
        String name,
        boolean authorized) {
      this.admissionControl = admissionControl;
      this.caller = caller;
      this.action = action;
      this.name = name;
      this.authorized = authorized;
    }

    public Caller caller() {
      return caller;
    }

    Action action() {
      return action;
    }

    String name() {
      return name;
    }

    boolean isAuthorized() {
      return authorized;
    }

    /**
     * Checks the caller again, because the rest of the request has arrived later than its head.
     * Returns this admission if nothing has changed.
     */
    public Admission confirm() {
      return admissionControl.confirm(this, action);
    }

    /**
     * Checks the same rights as {@link #confirm}, but needs no quorum. Like a stale read, it misses
     * a revocation that has not reached this node.
     */
    public Admission confirmLocally() {
      return admissionControl.confirm(this, Action.READ_KEYS);
    }

    /**
     * Returns whether the caller may reach all keys. No client does on a node that lacks a security
     * setting.
     */
    public boolean reachesAllKeys() {
      return caller instanceof Caller.Peer
          || (caller.rights().readable().isAll()
              && admissionControl.missingSetting(Action.READ_KEYS) == null);
    }

    /** Returns whether the node refuses all callers on other machines, as its peers then do. */
    public boolean isLocalOnly() {
      return admissionControl.isLocalOnly();
    }

    /**
     * Returns whether the caller may see hashes of the state, which would help to guess values. An
     * anonymous caller may not while unapplied entries might enable authentication.
     */
    public boolean seesStateHash() {
      return reachesAllKeys()
          && (!(caller instanceof Caller.Unchecked)
              || admissionControl.access().confirm(caller, Action.READ_SHARDS)
                  instanceof AuthReply.Admitted);
    }

    /** Returns what the caller may do, in terms of the keys of its {@link #store}. */
    public Rights rights() {
      return Namespace.of(caller.root()).toCaller(caller.rights());
    }

    /** Returns why the caller may not do the action with every key of the range; null if it may. */
    public @Nullable Denial denial(Action action, KeyRange range) {
      return AccessPolicy.decide(rights(), action, range) instanceof Decision.Denied(Denial why)
          ? why
          : null;
    }

    /** Returns where the caller's keys are now. */
    public CallerShards callerShards() {
      return new CallerShards(caller, admissionControl.access().shards());
    }

    /** Returns the filter for the figures about the store and the cluster. */
    public StatusFilter statusFilter() {
      return new StatusFilter(
          callerShards(), admissionControl.access(), admissionControl.scheduler());
    }

    /**
     * Returns the admission of a request that copies nothing but the caller's {@link #store}. A
     * caller with a shard of its own needs only the right to read for that.
     */
    public Granted copyingOwnStore() {
      return callerShards().ownShard() == null
          ? this
          : new Granted(admissionControl, caller, Action.READ_KEYS, name, authorized);
    }

    /** Returns the parts of a range of the store that the caller may read, as its own keys. */
    public List<KeyRange> readable(KeyRange range) {
      Rights all = caller.rights();
      Rights within =
          new Rights(all.role(), KeyRanges.of(all.readable().intersect(range)), KeyRanges.NONE);
      return Namespace.of(caller.root()).toCaller(within).readable().parts();
    }

    /** Returns the key-value store as the caller may see it. */
    public KeyValueStore store() {
      return inTurn(admissionControl.access().store(caller));
    }

    /** Works as {@link AccessControl#hiddenChanges}. */
    public @Nullable KeyValueStore hiddenChanges() {
      KeyValueStore hidden = admissionControl.access().hiddenChanges(caller);
      return hidden == null ? null : inTurn(hidden);
    }

    private KeyValueStore inTurn(KeyValueStore store) {
      return admissionControl.fairness().around(store, caller, ClientRequest.of(caller.origin()));
    }

    /** Returns the watches, limited to the keys that the caller may see. */
    public Watches watches() {
      return admissionControl
          .fairness()
          .account()
          .around(
              admissionControl.access().watches(caller),
              caller,
              ClientRequest.of(caller.origin()).connection()::port);
    }

    /** Returns the locks and elections as the caller may use them. */
    public Locks locks() {
      // A contender must leave its queue even after its client has gone.
      ClientRequest lasting =
          ClientRequest.untracked(ClientRequest.of(caller.origin()).connection().port());
      return admissionControl
          .access()
          .locks(caller, store -> admissionControl.fairness().around(store, caller, lasting));
    }
  }
}
