package io.raftkv.adapters.http;

import io.raftkv.application.api.admin.Backups;
import java.util.concurrent.CompletableFuture;

/** A fake of the backup use case, whose state the test sets. */
public final class ScriptedBackups implements Backups {
  public volatile State current = new State("/backups", new Stored("a.rkv", 1000), null);

  ScriptedBackups() {}

  @Override
  public State state() {
    return current;
  }

  @Override
  public CompletableFuture<State> takeNow() {
    return CompletableFuture.completedFuture(current);
  }
}
