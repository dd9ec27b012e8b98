package io.raftkv.client.cli.migrate;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A store in memory that can be the source and the target of a copy. */
final class FakeStore implements LiveSource, CopyTarget {
  final Map<ByteString, KeyState> keys =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  final Map<Long, Long> leases = new TreeMap<>();
  int renewals;

  FakeStore with(String key, long lease) {
    ByteString name = ByteString.copyFromUtf8(key);
    keys.put(name, new KeyState(name, name, lease, 0));
    return this;
  }

  /** Ends a lease, and deletes its keys. */
  void end(long lease) {
    leases.remove(lease);
    keys.values().removeIf(key -> key.lease() == lease);
  }

  @Override
  public String name() {
    return "fake";
  }

  @Override
  public KeyScan scan(String prefix, long revision) {
    Iterator<KeyState> each = List.copyOf(keys.values()).iterator();
    return new KeyScan() {
      @Override
      public long revision() {
        return 1;
      }

      @Override
      public long total() {
        return UNKNOWN;
      }

      @Override
      public boolean hasNext() {
        return each.hasNext();
      }

      @Override
      public KeyState next() {
        return each.next();
      }
    };
  }

  @Override
  public long revision(String prefix) {
    return 1;
  }

  @Override
  public boolean has(ByteString key) {
    return keys.containsKey(key);
  }

  @Override
  public ChangeStream follow(String prefix, long revision, Consumer<Object> events) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long timeToLive(long lease) {
    return leases.getOrDefault(lease, 0L);
  }

  @Override
  public Set<Long> living(Collection<Long> wanted) {
    Set<Long> living = new HashSet<>(wanted);
    living.retainAll(leases.keySet());
    return living;
  }

  @Override
  public Set<Long> leasesWithoutKeys(Set<Long> except) {
    Set<Long> unused = new HashSet<>(leases.keySet());
    unused.removeAll(except);
    keys.values().forEach(key -> unused.remove(key.lease()));
    return unused;
  }

  @Override
  public LeaseSource leases() {
    return this;
  }

  @Override
  public FakeStore another() {
    return this;
  }

  @Override
  public @Nullable String prepare(String prefix, long revision) {
    return null;
  }

  @Override
  public int keysAtOnce() {
    return 2;
  }

  @Override
  public boolean write(List<KeyState> written) {
    if (written.stream().anyMatch(key -> key.lease() != 0 && !leases.containsKey(key.lease()))) {
      return false;
    }
    written.forEach(key -> keys.put(key.key(), key));
    return true;
  }

  @Override
  public void grant(long lease, long seconds) {
    leases.putIfAbsent(lease, seconds);
  }

  @Override
  public Set<Long> renew(Collection<Long> wanted) {
    renewals += wanted.size();
    Set<Long> ended = new HashSet<>(wanted);
    ended.removeAll(leases.keySet());
    return ended;
  }

  @Override
  public void revoke(long lease) {
    end(lease);
  }

  @Override
  public void close() {
    // It has no connection.
  }
}
