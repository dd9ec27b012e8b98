/**
 * The history of a group: all its changes in their order, for watches, reads of the past and the
 * change log.
 *
 * <p>The newest records are in the heap. Older ones are packed into blocks, with a sorted index
 * from each key to its changes. Blocks and index pages are values, so value files store them.
 */
package io.raftkv.domain.history;
