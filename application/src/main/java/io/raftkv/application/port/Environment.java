package io.raftkv.application.port;

import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * The sources of time and of random numbers on a node. All of them are thread-safe.
 *
 * @param clock the store's time as this node knows it, which seldom jumps
 * @param random cheap numbers that may be guessed, as for jitter
 * @param secureRandom numbers for secrets, and for ids that must be unguessable or unique among all
 *     nodes
 */
public record Environment(
    InstantSource clock,
    Scheduler scheduler,
    RandomGenerator random,
    RandomGenerator secureRandom) {
  /** Returns a random UUID of version 4, drawn from {@link #secureRandom}. */
  public UUID newId() {
    byte[] bytes = new byte[16];
    secureRandom.nextBytes(bytes);
    bytes[6] = (byte) ((bytes[6] & 0x0f) | 0x40); // the version
    bytes[8] = (byte) ((bytes[8] & 0x3f) | 0x80); // the variant
    ByteBuffer halves = ByteBuffer.wrap(bytes);
    return new UUID(halves.getLong(), halves.getLong());
  }
}
