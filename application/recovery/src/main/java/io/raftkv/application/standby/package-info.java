/**
 * A standby: a second cluster that follows the primary's change log, and can take its place.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li><b>Copy.</b> {@code StandbyService} sets the role {@code COPYING}, which serves no reads.
 *       On the leader, {@code BaseCopy} writes the differences from a backup of the primary.
 *   <li><b>Follow.</b> {@code StandbyFollower} reads the records after the backup's position, and
 *       {@code StandbySteps} proposes them. After a gap the standby copies again. If the primary
 *       has lost writes ({@code RollbackCheck}), the standby stops and keeps its keys.
 *   <li><b>Promote.</b> In a planned promotion, {@code LastWrites} demotes the primary and waits
 *       for its last record. A forced promotion needs no primary, and skips far ahead in the
 *       revisions. {@code StandbyFollower} then keeps trying to demote the former primary.
 *   <li><b>Check.</b> A node that starts as a primary holds back its writes while {@code SiteCheck}
 *       asks the other site. {@code SiteVerdict} decides whether it serves, waits or steps down.
 * </ol>
 *
 * <h2>Invariant</h2>
 *
 * A following standby has exactly the primary's writes up to its position in the change log. One
 * log entry applies the records and moves the position, so a crash cannot separate them. That entry
 * also replaces a random token, and is refused unless it names the current token. So two leaders
 * cannot apply the same records.
 *
 * <p>A planned promotion loses no write, since the demotion is an entry of the primary's own log. A
 * forced one can: two sites have no majority, so both may take writes until one reaches the other.
 * A primary that has taken writes also starts without an answer, and keeps asking.
 *
 * <h2>Example</h2>
 *
 * Site A is the primary, and has no shards. Site B has applied revision 497, and has the token t1.
 *
 * <ol>
 *   <li>B's leader proposes the revisions 498 to 500 with t1, and is deposed. Its successor
 *       proposes them with t1 too. The first entry replaces the token, so the second is refused.
 *   <li>A acknowledges revision 501, and loses power before B has read it.
 *   <li>An operator promotes B by force. B's revision jumps by at least 600,000,000, so B never
 *       gives the number 501 to another write.
 *   <li>A starts again, and learns that B takes writes. A demotes itself before it takes a write.
 *       It keeps revision 501 until an operator lets it follow B with {@code --discard}.
 * </ol>
 */
package io.raftkv.application.standby;
