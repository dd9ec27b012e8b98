package io.raftkv.operator.plan;

/**
 * The reason why a node or another part of a cluster does not work, or does not work yet.
 *
 * @param message a sentence for people that names the cause
 */
public record Problem(Kind kind, String message) {
  /** The effect of a problem on a node. */
  public enum Effect {
    /** The problem passes by itself. */
    PASSES,
    /** The problem lasts. The server may still run and vote. */
    LASTS,
    /** The problem lasts, and keeps the server from running. */
    STOPS
  }

  /** The kinds of problems, with the reasons that conditions show. */
  public enum Kind {
    STARTING("NodeStarting", Effect.PASSES),
    STOPPING("NodeStopping", Effect.PASSES),
    CATCHING_UP("NodeCatchingUp", Effect.PASSES),
    NOT_READY("NodeNotReady", Effect.PASSES),
    UNREACHABLE("NodeUnreachable", Effect.PASSES),
    DISK_FULL("DiskFull", Effect.LASTS),
    DISK_FAILED("DiskFailed", Effect.LASTS),
    DAMAGED("DataDamaged", Effect.LASTS),
    IMAGE("ImagePullFailed", Effect.STOPS),
    CONTAINER("ContainerCannotStart", Effect.STOPS),
    MASTER_KEY("MasterKeyUnusable", Effect.STOPS),
    UNSCHEDULABLE("Unschedulable", Effect.STOPS),
    CLAIM_UNBOUND("ClaimNotBound", Effect.STOPS),
    CLAIM_LOST("ClaimLost", Effect.STOPS),
    MOUNT("MountFailed", Effect.STOPS),
    CRASH("NodeCrashed", Effect.STOPS),
    OUT_OF_MEMORY("OutOfMemory", Effect.STOPS),
    RESTORE("RestoreFailed", Effect.STOPS),
    QUORUM_LOST("QuorumLost", Effect.LASTS),
    LOGIN("AdminLoginRefused", Effect.LASTS),
    STRANGER("UnknownMember", Effect.LASTS),
    SPEC("InvalidSpec", Effect.LASTS),
    SECRET("SecretMissing", Effect.LASTS),
    NAME_TAKEN("NameTaken", Effect.LASTS),
    STATE("StateUnknown", Effect.LASTS),
    GROWTH("ClaimCannotGrow", Effect.LASTS),
    BACKUP("BackupFailed", Effect.LASTS),
    USER("UserNotReady", Effect.LASTS),
    ALARM("NodeAlarm", Effect.LASTS),
    STEP("StepFailed", Effect.LASTS);

    private final String reason;
    private final Effect effect;

    Kind(String reason, Effect effect) {
      this.reason = reason;
      this.effect = effect;
    }

    /** Returns the reason for a condition. */
    public String reason() {
      return reason;
    }

    public Effect effect() {
      return effect;
    }

    public Problem because(String message) {
      return new Problem(this, message);
    }
  }

  /** Returns whether the problem is not expected to pass by itself. */
  public boolean lasts() {
    return kind.effect() != Effect.PASSES;
  }
}
