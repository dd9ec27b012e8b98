package io.raftkv.application.cluster;

import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.command.Command;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a store, which tells its backups apart from those of other stores in the same
 * folder or bucket. It is drawn at random for the first backup. The identity is part of the state,
 * so all nodes share it. No two stores have the same one, even if their settings are the same, or
 * one was created anew or restored.
 */
public final class StoreIdentity {
  private static final int NAME_DIGITS = 8;
  private static final String NO_IDENTITY =
      "the first backup gives the store an identity, which could not be saved: ";

  private final LongSupplier known;
  private final Function<Command, CompletableFuture<WriteReply>> store;
  private final RandomGenerator random;

  /**
   * Creates the identity of a store.
   *
   * @param known returns the identity in the state of this node, or {@link Command#NO_STORE_ID}
   * @param store proposes a command
   */
  public StoreIdentity(
      LongSupplier known,
      Function<Command, CompletableFuture<WriteReply>> store,
      RandomGenerator random) {
    this.random = random;
    this.known = known;
    this.store = store;
  }

  /**
   * Returns the first digits of the identity, for the name of a backup; empty if there is no
   * identity yet.
   */
  public Optional<String> name() {
    return name(known.getAsLong());
  }

  public long id() {
    return known.getAsLong();
  }

  /** Returns the first digits of an identity, or empty for {@link Command#NO_STORE_ID}. */
  public static Optional<String> name(long id) {
    return id == Command.NO_STORE_ID
        ? Optional.empty()
        : Optional.of(HexFormat.of().toHexDigits(id).substring(0, NAME_DIGITS));
  }

  /**
   * Creates the identity if there is none. This node may learn of the new identity only after the
   * call. Blocks.
   *
   * @return null, or in a few words why there may be no identity
   */
  public @Nullable String createIfMissing() {
    if (known.getAsLong() != Command.NO_STORE_ID) {
      return null;
    }
    long drawn = random.nextLong();
    while (drawn == Command.NO_STORE_ID) {
      drawn = random.nextLong();
    }
    return switch (store.apply(new Command.SetStoreId(drawn)).join()) {
      case WriteReply.Applied _ -> null;
      case WriteReply.Denied(var why) -> NO_IDENTITY + why;
      case WriteReply.Refused(var why) -> NO_IDENTITY + why;
      case WriteReply.Unknown(String reason) -> NO_IDENTITY + reason;
    };
  }
}
