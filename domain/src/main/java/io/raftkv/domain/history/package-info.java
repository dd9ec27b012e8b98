/**
 * The history of a group: its records in order, for watches, reads of the past and the change log.
 * A <em>record</em> has the effects of one command. Each <em>change</em> in it has one key's
 * versions before and after, and a <em>position</em> in the history.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li>The apply thread adds each record to {@code ChangeHistory}, as a pending record.
 *   <li>{@code HistoryPacker} encodes the oldest pending records as a {@code HistoryBlock} of at
 *       most 1,024 changes. Blocks lie in the value files, or in the heap if the node has none.
 *   <li>Each block gets an {@code IndexSegment}, which lists its changes by key and position. The
 *       packer merges neighbouring segments, so that a search visits few of them.
 *   <li>{@code HistoryCursor} reads records in order. {@code PastKeys} reads a key at a revision:
 *       it finds the key's first later change in the index or the pending records, and returns the
 *       version before that change. Without a later change, it returns the current version.
 *   <li>{@code ChangeHistory} drops the oldest blocks beyond its limits, and raises its
 *       <em>floor</em>, the newest revision whose changes are gone.
 * </ol>
 *
 * <h2>Invariant</h2>
 *
 * Every change after the floor is in a block or in a pending record. Packing adds the block and its
 * segment under the same lock that ends the pending state. No block needs an older one, since each
 * change has the version that it has replaced. Readers keep nothing from being dropped, so a caller
 * must check the floor <em>after</em> its read.
 *
 * <p>A snapshot includes the history ({@code HistoryImage}), and after a crash the log's later
 * entries add their records again. Positions and block boundaries differ between replicas.
 *
 * <h2>Example</h2>
 *
 * <pre>
 * position  revision  key  before  after    place
 * 0         11        a    absent  1        block 1
 * 1         12        b    absent  7        block 1
 * 2         13        a    1       2        block 2
 * 3         14        b    7       deleted  pending
 * </pre>
 *
 * A read of {@code a} at revision 12 searches from position 2. The index names that position, so
 * the read needs only block 2, and returns 1. If both blocks are dropped just before the search,
 * the read returns the current value 2. But the floor is then 13, so the caller discards it.
 */
package io.raftkv.domain.history;
