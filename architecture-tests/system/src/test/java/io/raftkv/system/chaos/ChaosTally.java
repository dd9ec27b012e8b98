package io.raftkv.system.chaos;

import io.raftkv.system.chaos.KeyExchange.Ending;
import io.raftkv.system.harness.NodeResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the responses that the clients of a chaos run got. Thread-safe. */
public final class ChaosTally {
  private static final int KEPT_MAX = 20;
  private static final String ANSWERED = "answered";

  private final Map<String, AtomicLong> counts = new ConcurrentSkipListMap<>();
  private final List<String> breaches = new CopyOnWriteArrayList<>();
  private final long origin = System.nanoTime();
  private long lastResponse = origin;
  private long longestGap;

  /** Counts the outcome of one request. */
  void count(String node, Ending ending) {
    switch (ending) {
      case Ending.Answered _ -> {
        answered();
        add(ANSWERED);
      }
      case Ending.Refused(String code) -> add("refused " + code);
      case Ending.Unknown(String why) -> add("unknown " + why);
      case Ending.Unexpected(NodeResponse response) -> breach(node + " answered " + response);
    }
  }

  /** Counts an outcome by its name. */
  void add(String what) {
    counts.computeIfAbsent(what, _ -> new AtomicLong()).incrementAndGet();
  }

  /** Records a response that breaks the API's contract. */
  void breach(String what) {
    add("against the contract");
    if (breaches.size() < KEPT_MAX) {
      breaches.add(what);
    }
  }

  private synchronized void answered() {
    long now = System.nanoTime();
    longestGap = Math.max(longestGap, now - lastResponse);
    lastResponse = now;
  }

  /** Returns the first responses that broke the contract. */
  List<String> breaches() {
    return List.copyOf(breaches);
  }

  /** Returns the number of requests that got their response. */
  long responses() {
    AtomicLong responses = counts.get(ANSWERED);
    return responses == null ? 0 : responses.get();
  }

  /** Returns all counts, for people to read. */
  @Override
  public synchronized String toString() {
    return counts + ", longest time without an answer " + longestGap / 1_000_000 + " ms";
  }
}
