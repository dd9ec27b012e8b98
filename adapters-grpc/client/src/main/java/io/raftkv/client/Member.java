package io.raftkv.client;

import java.util.Optional;

/**
 * A member of the cluster. Immutable.
 *
 * @param address the address where the other nodes reach the member
 * @param voter whether the member votes
 * @param state {@code leader}, {@code follower}, {@code candidate}, {@code standalone} or {@code
 *     unreachable}
 * @param httpAddress the address where clients reach the member over HTTP; empty while unknown
 * @param version the version of the program that the member runs; empty while unknown
 * @param matchIndex the index up to which the member has the log
 * @param appliedIndex the index up to which the member has applied the log
 * @param lag the number of committed entries that the member has not applied
 * @param notServing the reason why the member does not serve, for programs; empty while it serves
 */
public record Member(
    String nodeId,
    String address,
    boolean voter,
    String state,
    Optional<String> httpAddress,
    Optional<String> version,
    long matchIndex,
    long appliedIndex,
    long lag,
    Optional<String> notServing) {}
