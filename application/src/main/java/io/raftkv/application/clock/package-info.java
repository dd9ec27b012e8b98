/**
 * The store's time, which no single wall clock of a cluster can move. Deadlines, credentials and
 * retention use it. docs/adr/0022-time.md has the reasons, and the invariant's limits.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li>{@code StoreClock} keeps the time as an offset from the monotonic clock. A starting node
 *       takes a running member's time, or else the later of the wall clocks' and its log's.
 *   <li>{@code PeerClocks} keeps the clocks that the other nodes report, each for 5 seconds.
 *   <li>{@code VoterClocks} computes a range: from the time that a majority of the wall clocks has
 *       reached, to the time that a majority has not passed. A time in that range stays as it is.
 *   <li>{@code StoreClock} at once follows a jump of up to 2 seconds. A larger one puts the time
 *       <em>in doubt</em>, and must last 10 minutes. The wait ends early if another member has
 *       followed, or if a majority confirms the new time and never confirmed the old one.
 *   <li>During a doubt, keys expire by the earliest time that may be true, and credentials by the
 *       latest. A credential that was issued during the doubt ignores the jump of the wall clocks.
 *   <li>If the earliest time jumps forward by over 5 seconds, expiry pauses for 15 seconds, and
 *       {@code DeadlineCorrection} extends the deadlines. {@code Jumps} extends the retention.
 * </ol>
 *
 * <h2>Invariant</h2>
 *
 * One wrong clock neither ends a key early nor keeps an expired credential valid, beyond an error
 * of 5 seconds. With two or more known clocks, of which one is wrong, the range of step 3 still
 * contains the true time. If a majority jumps ahead, steps 5 and 6 take the safe side for each use.
 * Each node keeps the time itself, so a new leader continues it. A jump that is in doubt is stored,
 * so a restart still extends the deadlines.
 *
 * <h2>Example</h2>
 *
 * A, B and C vote. A key has the deadline 12:30, and an older API key expires at 12:45.
 *
 * <pre>
 * store's time  wall clocks            result
 * 12:01         A jumps 1 hour ahead   nothing: the range still is the time of B and C
 * 12:02         B jumps 1 hour ahead   doubt: the key stays, but the API key is refused
 * 12:12         A and B show 13:12     the store's time jumps to 13:12
 * 13:12                                the deadline becomes 13:30: 18 minutes are left, as before
 * </pre>
 *
 * Had B's clock been set back before 12:12, the store's time would not have moved at all.
 */
package io.raftkv.application.clock;
