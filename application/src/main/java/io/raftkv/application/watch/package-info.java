/**
 * Watches: one loop reports to all watchers of a node what its state machine has applied.
 *
 * <p>An index finds the watchers of a changed key, and they are notified at once. A watcher that
 * cannot keep up is left behind, and costs nothing meanwhile. Once it can take more, it continues
 * from the history of the state machine. So no watcher delays another or uses memory without limit.
 * A watcher that is too slow is told where to resume.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.watch;
