package io.raftkv.bootstrap.etcd.convert;

import io.raftkv.bootstrap.tools.text.ReportText;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.snapshot.MergedState;
import io.raftkv.domain.snapshot.StateMetadata;
import io.raftkv.domain.snapshot.StateSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of etcd's database as a state of RaftKV. It reads its values from the open database.
 *
 * @param history the newest revision first
 */
record EtcdState(StateSource state, List<Changes> history) {
  /**
   * Translates the store.
   *
   * @param authEnabled null if authentication is off
   * @throws IllegalArgumentException if the store has something that RaftKV cannot have
   */
  static EtcdState of(EtcdStore store, @Nullable AuthEnabled authEnabled) throws IOException {
    List<AuthEntry> auth = new ArrayList<>(EtcdUsers.entries(store.auth()));
    if (authEnabled != null) {
      auth.add(authEnabled);
    }
    EtcdKeys keys = store.keys();
    // A new cluster's id comes from the index and the state hash, and the hash does not cover the
    // revision. With the revision as the index, exactly the members with the same state agree.
    long index = store.revision();
    long compacted = store.compacted() > 0 ? store.compacted() - 1 : Command.Compact.NEVER;
    AppliedState unmeasured =
        new AppliedState(0, index, keys.revision(), 0, 0, new StateDigest(0, 0));
    StateMetadata metadata =
        new StateMetadata(unmeasured, compacted, List.of(), store.leases(), auth, List.of());
    return new EtcdState(
        new MergedState(metadata, List.of(keys)), keys.history(System.currentTimeMillis()));
  }

  /** Returns the lines that describe the state, in etcd's revisions. */
  List<String> contents() {
    return List.of(
        ReportText.count(state.view().keys(), "key")
            + " at revision "
            + (state.view().revision() + 1)
            + ", with "
            + ReportText.count(history.size(), "revision")
            + " of history",
        ReportText.count(state.leases().size(), "lease")
            + ", "
            + ReportText.count(count(User.class), "user")
            + ", "
            + ReportText.count(count(NamedRole.class), "role")
            + "; authentication is "
            + (count(AuthEnabled.class) > 0 ? "on" : "off"));
  }

  /** Returns the report of {@code raftkv convert}. */
  List<String> summary() {
    return List.of(
        "Converted " + contents().getFirst(),
        contents().getLast(),
        describe(state.view()) + " (must be the same on all members)",
        "These are etcd's revisions; kvcli and the other tools show them lower by one");
  }

  /** Returns etcd's revision and the hash of a converted state. */
  static String describe(AppliedState view) {
    return "state: " + (view.revision() + 1) + "-" + view.hash().hex();
  }

  private long count(Class<? extends AuthEntry> kind) {
    return state.authEntries().stream().filter(kind::isInstance).count();
  }
}
