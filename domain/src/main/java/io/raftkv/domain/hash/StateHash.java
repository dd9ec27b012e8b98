package io.raftkv.domain.hash;

import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.AuthRevision;
import io.raftkv.domain.access.AuthStateListener;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.Tenancy;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.KeyHash;
import io.raftkv.domain.mvcc.KeyTotals;
import io.raftkv.domain.mvcc.VersionedValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestException;
import java.security.MessageDigest;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A hash over a set of entries that can be updated in constant time when an entry is added or
 * removed. The order of the entries does not matter.
 *
 * <p>The hash is the sum of the first 128 bits of each entry's SHA-256, in two separate halves
 * modulo 2^64.
 *
 * <p>Source: D. Clarke et al., "Incremental Multiset Hash Functions and Their Application to Memory
 * Integrity Checking" (ASIACRYPT 2003), MSet-Add-Hash. Not thread-safe.
 */
public final class StateHash implements AuthStateListener, KeyHash {
  private static final int FIXED_BYTES = 64;

  /** A marker for a client, in place of a key's length, which is never negative. */
  private static final int CLIENT = -1;

  private static final int REQUEST = -2;
  private static final int AUTH_STATE = -3;
  private static final int LEASE = -4;
  private static final int LEASED_KEY = -5;
  private static final int FLOOR = -8;
  private static final int LEASE_CHECKPOINT = -40;
  private static final int LEASE_HOLDER = -50;
  private static final int FINGERPRINT = -60;

  private final MessageDigest sha256;
  private final byte[] digest = new byte[32];
  private final ByteBuffer lanes = ByteBuffer.wrap(digest);
  private ByteBuffer head = ByteBuffer.allocate(256);
  private long high;
  private long low;

  public StateHash() {
    sha256 = Sha256.create();
  }

  public void add(Key key, VersionedValue versioned) {
    digest(key, versioned);
    addDigest();
  }

  /** Sets the version's own digest, and leaves the hash as it is. */
  public void setDigest(Key key, VersionedValue.Stored stored) {
    digest(key, stored);
  }

  @Override
  public KeyTotals totalsOf(Key key, VersionedValue version) {
    digest(key, version);
    return new KeyTotals(key, version, lanes.getLong(0), lanes.getLong(8));
  }

  @Override
  public void add(KeyTotals keys) {
    high += keys.digestHigh();
    low += keys.digestLow();
  }

  @Override
  public void remove(KeyTotals keys) {
    high -= keys.digestHigh();
    low -= keys.digestLow();
  }

  /** Removes entries by the sum that they have added to the hash. */
  public void remove(StateDigest sum) {
    high -= sum.high();
    low -= sum.low();
  }

  public void add(Lease lease) {
    digest(lease);
    addDigest();
  }

  public void remove(Lease lease) {
    digest(lease);
    subtractDigest();
  }

  /** Replaces the revision of the latest compaction by a command; {@code NEVER} has no hash. */
  public void replaceFloor(long before, long now) {
    if (before != Command.Compact.NEVER) {
      digestFloor(before);
      subtractDigest();
    }
    digestFloor(now);
    addDigest();
  }

  private void digestFloor(long revision) {
    begin(FIXED_BYTES);
    head.putInt(FLOOR).putLong(revision);
    sha256.update(head.array(), 0, head.position());
    end();
  }

  /** Adds an entry that another class has written as bytes. */
  public void add(ByteBuffer entry) {
    sha256.update(entry.duplicate());
    end();
    addDigest();
  }

  public void remove(ByteBuffer entry) {
    sha256.update(entry.duplicate());
    end();
    subtractDigest();
  }

  /** Adds the client's own data, without its requests. */
  public void addClient(String client, long lastSeenMillis, long forgottenUpTo) {
    digest(client, lastSeenMillis, forgottenUpTo);
    addDigest();
  }

  public void removeClient(String client, long lastSeenMillis, long forgottenUpTo) {
    digest(client, lastSeenMillis, forgottenUpTo);
    subtractDigest();
  }

  /** Adds a remembered request of the client. */
  public void addRequest(String client, long sequence, long fingerprint, Outcome outcome) {
    digest(client, sequence, fingerprint, outcome);
    addDigest();
  }

  public void removeRequest(String client, long sequence, long fingerprint, Outcome outcome) {
    digest(client, sequence, fingerprint, outcome);
    subtractDigest();
  }

  @Override
  public void added(AuthEntry entry) {
    digest(entry);
    addDigest();
  }

  @Override
  public void removed(AuthEntry entry) {
    digest(entry);
    subtractDigest();
  }

  private void addDigest() {
    high += lanes.getLong(0);
    low += lanes.getLong(8);
  }

  private void subtractDigest() {
    high -= lanes.getLong(0);
    low -= lanes.getLong(8);
  }

  public StateDigest current() {
    return new StateDigest(high, low);
  }

  private void digest(Key key, VersionedValue versioned) {
    if (!(versioned instanceof VersionedValue.Extended stored)) {
      digestBytes(key, versioned);
    } else if (stored.hasDigest()) {
      lanes.putLong(0, stored.digestHigh()).putLong(8, stored.digestLow());
    } else {
      digestBytes(key, stored);
      stored.digest(lanes.getLong(0), lanes.getLong(8));
    }
  }

  private void digestBytes(Key key, VersionedValue versioned) {
    begin(FIXED_BYTES + key.size());
    if (versioned.lease() != Command.NO_LEASE) {
      head.putInt(LEASED_KEY).putLong(versioned.lease());
    }
    head.putInt(key.size());
    key.writeTo(head);
    head.putLong(versioned.version())
        .putLong(versioned.createRevision())
        .putLong(versioned.modRevision())
        .putLong(versioned.deadlineMillis());
    sha256.update(head.array(), 0, head.position());
    sha256.update(versioned.value().unsafeArray());
    end();
  }

  private void digest(Lease lease) {
    begin(2 * FIXED_BYTES);
    if (lease.checkpoint() > 0) {
      head.putInt(LEASE_CHECKPOINT).putLong(lease.checkpoint()).putLong(lease.remainingMillis());
    }
    if (lease.owner() instanceof LeaseOwner(_, UUID holder) && holder != null) {
      head.putInt(LEASE_HOLDER);
      id(holder);
    }
    head.putInt(LEASE)
        .putLong(lease.id())
        .putLong(lease.timeToLiveMillis())
        .putLong(lease.grantIndex());
    sha256.update(head.array(), 0, head.position());
    if (lease.owner() instanceof LeaseOwner(Key root, _)) {
      sha256.update((byte) 1);
      if (root != null) {
        sha256.update(root.asReadOnlyBuffer());
      }
    }
    end();
  }

  private void digest(String client, long lastSeenMillis, long forgottenUpTo) {
    begin(FIXED_BYTES + client.length());
    head.putInt(CLIENT);
    put(client);
    head.putLong(lastSeenMillis).putLong(forgottenUpTo);
    sha256.update(head.array(), 0, head.position());
    end();
  }

  private void digest(String client, long sequence, long fingerprint, Outcome outcome) {
    int elements = outcome instanceof Outcome.KeysChanged changed ? changed.elements() : 0;
    begin(FIXED_BYTES + client.length() + Integer.BYTES + (Long.BYTES + 1) * elements);
    if (fingerprint != RequestId.NO_FINGERPRINT) {
      head.putInt(FINGERPRINT).putLong(fingerprint);
    }
    head.putInt(REQUEST);
    put(client);
    head.putLong(sequence);
    switch ((Outcome.Remembered) outcome) {
      case Outcome.Written(long revision, long version) -> fields(1, revision, version);
      case Outcome.Deleted(long revision, boolean existed) -> fields(2, revision, existed ? 1 : 0);
      case Outcome.BatchApplied(long revision, List<Long> all) -> {
        fields(3, revision, all.size());
        all.forEach(head::putLong);
      }
      case Outcome.DeadlineSet(long revision) -> fields(4, revision, 0);
      case Outcome.PreconditionFailed(int change, long version, long revision) -> {
        fields(6, change, version);
        head.putLong(revision);
      }
      case Outcome.KeyNotFound _ -> fields(7, 0, 0);
      case Outcome.TxnApplied(long revision, boolean succeeded, List<Outcome.Effect> effects) -> {
        fields(11, revision, effects.size());
        head.put((byte) (succeeded ? 1 : 0));
        effects.forEach(e -> head.putLong(e.version()).put((byte) (e.existed() ? 1 : 0)));
      }
      case Outcome.RangeDeleted(long revision, long keys, _) -> fields(24, revision, keys);
      case Outcome.TooManyKeys _ -> fields(25, 0, 0);
      case Outcome.OrderedTxnApplied(long revision, List<Boolean> path, List<Long> effects) -> {
        fields(26, revision, effects.size());
        effects.forEach(head::putLong);
        head.putInt(path.size());
        path.forEach(held -> head.put((byte) (held ? 1 : 0)));
      }
    }
    sha256.update(head.array(), 0, head.position());
    end();
  }

  private void digest(AuthEntry entry) {
    switch (entry) {
      case AuthRevision(long revision) -> {
        begin(FIXED_BYTES);
        head.putInt(AUTH_STATE);
        fields(1, revision, 0);
      }
      case User user -> user(user);
      case ApiKey key -> {
        byte[] name = key.name().getBytes(StandardCharsets.UTF_8);
        begin(4 * FIXED_BYTES + name.length + key.scope().bytes());
        head.putInt(AUTH_STATE);
        fields(3, key.id());
        key.digest().writeTo(head);
        id(key.userId());
        text(name);
        head.put((byte) key.role().level());
        scope(key.scope());
        head.putLong(key.createdMillis()).putLong(key.expiresMillis());
        head.putLong(key.lastUsedMillis());
      }
      case RevokedToken token -> {
        begin(2 * FIXED_BYTES);
        head.putInt(AUTH_STATE);
        fields(4, token.id());
        id(token.userId());
        head.putLong(token.expiresMillis());
      }
      case NamedRole role -> {
        int permissions = role.permissions().stream().mapToInt(Permission::approximateBytes).sum();
        begin(FIXED_BYTES + role.name().length() + permissions);
        head.putInt(AUTH_STATE);
        fields(5, role.permissions().size(), 0);
        text(role.name().getBytes(StandardCharsets.UTF_8));
        role.permissions().forEach(this::permission);
      }
      case AuthEnabled(String secret) -> {
        begin(FIXED_BYTES + secret.length());
        head.putInt(AUTH_STATE);
        fields(6, 0, 0);
        text(secret.getBytes(StandardCharsets.UTF_8));
      }
    }
    sha256.update(head.array(), 0, head.position());
    end();
  }

  private void user(User user) {
    byte[] password = user.passwordHash().getBytes(StandardCharsets.UTF_8);
    begin(
        3 * FIXED_BYTES
            + user.name().length()
            + password.length
            + user.scope().approximateBytes()
            + user.roles().size() * (Integer.BYTES + User.NAME_CHARS_MAX));
    head.putInt(AUTH_STATE);
    fields(2, user.id());
    text(user.name().getBytes(StandardCharsets.UTF_8));
    text(password);
    head.put((byte) user.role().level());
    scope(user.scope());
    head.put((byte) (user.disabled() ? 1 : 0)).put((byte) (user.loopbackOnly() ? 1 : 0));
    head.putLong(user.epoch()).putLong(user.createdMillis()).putLong(user.updatedMillis());
    user.roles().forEach(role -> text(role.getBytes(StandardCharsets.UTF_8)));
  }

  private void permission(Permission permission) {
    KeyRange range = permission.range();
    head.put((byte) permission.type().number());
    bound(range.from(), range.fromInclusive());
    bound(range.to(), range.toInclusive());
  }

  /** Writes a bound of a range. The length is -1 if the range has no bound there. */
  private void bound(@Nullable Key key, boolean inclusive) {
    head.put((byte) (inclusive ? 1 : 0)).putInt(key == null ? -1 : key.size());
    if (key != null) {
      key.writeTo(head);
    }
  }

  private void fields(int kind, UUID id) {
    fields(kind, id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  private void id(UUID id) {
    head.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
  }

  private void text(byte[] bytes) {
    head.putInt(bytes.length).put(bytes);
  }

  /**
   * Writes the scope. The number of prefixes is -1 for the scope of all keys. A root comes first,
   * after -2, and before it a tenancy, after -3.
   */
  private void scope(Scope scope) {
    List<Key> prefixes = scope.prefixes();
    Key root = scope.root();
    if (scope.tenancy() instanceof Tenancy(UUID id, long sinceMillis, var starts)) {
      head.putInt(-3).putLong(sinceMillis).putInt(starts.size());
      id(id);
      for (Tenancy.Start start : starts) {
        head.putLong(start.revision()).put((byte) (start.isEmpty() ? 1 : 0));
        bound(start.range().from(), start.range().fromInclusive());
        bound(start.range().to(), start.range().toInclusive());
      }
    }
    if (root != null) {
      root.writeTo(head.putInt(-2).putShort((short) root.size()));
    }
    head.putInt(prefixes == null ? -1 : prefixes.size());
    if (prefixes != null) {
      for (Key prefix : prefixes) {
        prefix.writeTo(head.putShort((short) prefix.size()));
      }
    }
  }

  private void fields(int kind, long first, long second) {
    head.put((byte) kind).putLong(first).putLong(second);
  }

  private void put(String client) {
    head.put((byte) client.length()).put(client.getBytes(StandardCharsets.US_ASCII));
  }

  private void begin(int atMost) {
    if (head.capacity() < atMost) {
      head = ByteBuffer.allocate(atMost);
    }
    head.clear();
  }

  private void end() {
    try {
      sha256.digest(digest, 0, digest.length);
    } catch (DigestException e) {
      throw new IllegalStateException("SHA-256 has 32 bytes", e);
    }
  }
}
