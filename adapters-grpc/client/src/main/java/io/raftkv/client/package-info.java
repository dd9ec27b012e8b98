/**
 * The Java client of RaftKV; start at {@link io.raftkv.client.RaftKvClient}.
 *
 * <p>Expected outcomes are values: a missing key is an empty {@code Optional}, and a precondition
 * that does not hold is a {@link io.raftkv.client.Conditional.NotMet}. Failures throw a {@link
 * io.raftkv.client.RaftKvException}, which tells whether a write may have been applied.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.client;
