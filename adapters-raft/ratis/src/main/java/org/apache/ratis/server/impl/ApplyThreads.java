package org.apache.ratis.server.impl;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.apache.ratis.server.RaftServer;

/**
 * Ends an apply thread that has failed while another thread closes its replica. Ratis expects the
 * failed thread to close the replica itself, which does nothing then. So the thread spins for ever,
 * and the closing waits for it. This class is in Ratis's package because only that package can
 * access the thread.
 */
public final class ApplyThreads {
  private static final VarHandle STATE = stateHandle();

  private ApplyThreads() {}

  private static VarHandle stateHandle() {
    try {
      return MethodHandles.privateLookupIn(StateMachineUpdater.class, MethodHandles.lookup())
          .findVarHandle(StateMachineUpdater.class, "state", StateMachineUpdater.State.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /** Ends the apply thread of a closing replica, if that thread has failed. Does not block. */
  public static void endIfFailed(RaftServer.Division division) {
    StateMachineUpdater updater = ((RaftServerImpl) division).getState().getStateMachineUpdater();
    if (STATE.getVolatile(updater) == StateMachineUpdater.State.EXCEPTION) {
      try {
        updater.stopAndJoin(); // in this state, it only stops
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
