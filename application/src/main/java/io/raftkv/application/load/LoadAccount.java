package io.raftkv.application.load;

import io.raftkv.application.api.Caller;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The recent cost of clients, prefixes and keys. Thread-safe. */
public final class LoadAccount {
  public LoadAccount(LongSupplier nanoTime) {}

  /** Counts a client's request, or a message of its stream, whether or not it is admitted. */
  public void addRequest(Caller caller, IntSupplier port) {}

  /**
   * Counts a call to the store. It is one request for its subject, which is below the caller's
   * root.
   */
  public void addCall(
      Caller caller, IntSupplier port, Supplier<@Nullable Subject> subject, Cost cost) {}
}
