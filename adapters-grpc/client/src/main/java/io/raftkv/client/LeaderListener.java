package io.raftkv.client;

/**
 * The callbacks of a {@link Candidate}. They run on the client's executor, by turns and never at
 * once. So {@link #elected} should start the leader's work, and not do it.
 */
public interface LeaderListener {
  /**
   * Called when the candidate has become the leader. If this throws, the candidate resigns, and
   * stands again a second later.
   *
   * @param leadership has the fencing token, and the condition for the leader's writes. Close it to
   *     resign
   */
  void elected(HeldLock leadership);

  /** Called after each {@link #elected}, when that leadership has ended. Stop the work here. */
  void deposed();
}
