package io.raftkv.bootstrap.tools.convert;

import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.bootstrap.tools.text.ReportText;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.snapshot.MergedState;
import io.raftkv.domain.snapshot.StateMetadata;
import io.raftkv.domain.snapshot.StateSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state of etcd's database as a state of RaftKV. It reads its values from the open database.
 *
 * @param history the newest revision first
 */
record EtcdState(StateSource state, List<Changes> history) {
  /** The history may take this part of the heap. */
  private static final int HISTORY_PARTS = 4;

  /**
   * Reads the database.
   *
   * @param authEnabled null if authentication is off
   * @throws IllegalArgumentException if the database has something that RaftKV cannot have
   */
  static EtcdState of(EtcdDatabase database, @Nullable AuthEnabled authEnabled) throws IOException {
    List<AuthEntry> auth = new ArrayList<>(EtcdUsers.entries(database));
    if (authEnabled != null) {
      auth.add(authEnabled);
    }
    List<Lease> leases = new ArrayList<>();
    database.leases().forEach((id, seconds) -> leases.add(lease(id, seconds)));
    EtcdKeys keys = new EtcdKeys(database, Runtime.getRuntime().maxMemory() / HISTORY_PARTS);
    // A new cluster's id comes from the index and the state hash, and the hash does not cover the
    // revision. With the revision as the index, exactly the members with the same state agree.
    // etcd's own index would differ after each election during its shutdown.
    long index = database.revision();
    long compacted = database.compacted() > 0 ? database.compacted() - 1 : Command.Compact.NEVER;
    AppliedState unmeasured =
        new AppliedState(0, index, keys.revision(), 0, 0, new StateDigest(0, 0));
    StateMetadata metadata =
        new StateMetadata(unmeasured, compacted, List.of(), leases, auth, List.of());
    return new EtcdState(
        new MergedState(metadata, List.of(keys)), keys.history(System.currentTimeMillis()));
  }

  private static Lease lease(long id, long seconds) {
    try {
      return new Lease(id, TimeUnit.SECONDS.toMillis(Math.max(1, seconds)), 1);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("RaftKV does not allow the id of the lease " + id, e);
    }
  }

  /** Returns the lines that describe the state, in etcd's revisions. */
  List<String> summary() {
    AppliedState view = state.view();
    long revision = view.revision() + 1;
    return List.of(
        "Converted "
            + ReportText.count(view.keys(), "key")
            + " at revision "
            + revision
            + ", with "
            + ReportText.count(history.size(), "revision")
            + " of history",
        ReportText.count(state.leases().size(), "lease")
            + ", "
            + ReportText.count(count(User.class), "user")
            + ", "
            + ReportText.count(count(NamedRole.class), "role")
            + "; authentication is "
            + (count(AuthEnabled.class) > 0 ? "on" : "off"),
        "state: " + revision + "-" + view.hash().hex() + " (must be the same on all members)",
        "These are etcd's revisions; kvcli and the other tools show them lower by one");
  }

  private long count(Class<? extends AuthEntry> kind) {
    return state.authEntries().stream().filter(kind::isInstance).count();
  }
}
