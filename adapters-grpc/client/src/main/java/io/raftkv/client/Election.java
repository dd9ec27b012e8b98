package io.raftkv.client;

import java.time.Instant;
import java.util.Optional;

/**
 * A change of leader. Immutable.
 *
 * @param at the time at which the asked node saw the change, by that node's clock
 * @param oldLeaderId the id of the old leader; empty if there was none
 * @param term the term of the new leader
 */
public record Election(Instant at, Optional<String> oldLeaderId, String newLeaderId, long term) {}
