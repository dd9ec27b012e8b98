package io.raftkv.application.service;

import io.raftkv.application.api.ReadFailure;
import io.raftkv.application.api.ReadReply;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.state.AppliedState;
import io.raftkv.domain.state.KeySpace;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.domain.state.VersionedValue;
import org.jspecify.annotations.Nullable;

/** Reads single keys from the state as it is now. Needs no lock, and no write waits for it. */
record PointReads(StateMachine stateMachine, PointReadCache cache) {
  private static final ReadFailure MOVED = new ReadFailure.Refused(Refusal.MOVED);

  ReadReply newest(Key key) {
    while (true) {
      AppliedState view = stateMachine.view();
      KeySpace keySpace = stateMachine.keySpace(); // read after the view: an install may replace it
      VersionedValue newest = cache.get(key, keySpace::newest);
      VersionedValue versioned = newest == null ? null : newest.at(view.revision());
      if (!stateMachine.territory().holds(key)) {
        return MOVED;
      }
      if (keySpace.floor() <= view.revision()) {
        return replyOf(versioned, view);
      }
      // Compaction has passed this view, so a newer view exists already.
    }
  }

  ReadReply versionAt(Key key, long revision) {
    AppliedState view = stateMachine.view();
    KeySpace keySpace = stateMachine.keySpace();
    if (revision > view.revision()) {
      return stateMachine.territory().holds(key) ? new ReadFailure.NotYet(view.revision()) : MOVED;
    }
    VersionedValue newest = keySpace.newest(key);
    VersionedValue versioned = newest == null ? null : newest.at(revision);
    long floor = keySpace.floor();
    if (!stateMachine.territory().holds(key)) {
      return MOVED;
    }
    return revision < floor ? new ReadFailure.Compacted(floor) : replyOf(versioned, view);
  }

  private static ReadReply replyOf(@Nullable VersionedValue versioned, AppliedState view) {
    return versioned == null || versioned.isTombstone()
        ? new ReadReply.NotFound(view.revision())
        : new ReadReply.Found(versioned, view.revision());
  }
}
