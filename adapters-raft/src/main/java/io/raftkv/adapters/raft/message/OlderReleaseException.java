package io.raftkv.adapters.raft.message;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.OldestRelease;

/** Thrown for the report of a node that is older than the {@link OldestRelease}. */
public final class OlderReleaseException extends MalformedBytesException {
  private static final long serialVersionUID = 1;

  OlderReleaseException(String nodeId) {
    super(reason(nodeId + " runs"));
  }

  /** Returns the text of a refusal, which begins with the node and a verb. */
  public static String reason(String subject) {
    return "the node %s a release before %s; %s"
        .formatted(subject, OldestRelease.VERSION, OldestRelease.ADVICE);
  }
}
