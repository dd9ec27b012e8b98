package io.raftkv.adapters.raft.rpc;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The servers that were seen to run with a copy of a member's files, while the member itself ran.
 * Such a server must never take the member's place. Thread-safe.
 */
public final class Duplicates {
  /** The time after a server's last call in which its address stays blocked. */
  private static final Duration BLOCKED = Duration.ofSeconds(10);

  /** The time after its last call in which operators still learn of it. */
  private static final Duration REPORTED = Duration.ofMinutes(10);

  private final Map<String, Seen> byMember = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;
  private volatile boolean includesSelf;

  private record Seen(String address, long atNanos) {}

  public Duplicates(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Notes that a second server has the member's name and files, and runs at this address. */
  public void add(String member, String address) {
    byMember.put(member, new Seen(address, nanoTime.getAsLong()));
  }

  /** Notes that the members have found this very server to be a duplicate. */
  public void addSelf() {
    includesSelf = true;
  }

  public boolean includesSelf() {
    return includesSelf;
  }

  /** Returns whether the server at the address is known as a duplicate of the member. */
  public boolean contains(String member, String address) {
    Seen seen = byMember.get(member);
    return seen != null && seen.address().equals(address) && isWithin(seen, BLOCKED);
  }

  /** Returns the addresses of the recent duplicates, by the names of their members. */
  public Map<String, String> recent() {
    byMember.values().removeIf(seen -> !isWithin(seen, REPORTED));
    Map<String, String> addresses = new TreeMap<>();
    byMember.forEach((member, seen) -> addresses.put(member, seen.address()));
    return addresses;
  }

  private boolean isWithin(Seen seen, Duration time) {
    return nanoTime.getAsLong() - seen.atNanos() <= time.toNanos();
  }
}
