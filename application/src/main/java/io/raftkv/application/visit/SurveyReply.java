package io.raftkv.application.visit;

import org.jspecify.annotations.Nullable;

/** The answer to a {@link SurveyVisit}. */
public sealed interface SurveyReply extends VisitReply {
  /**
   * Describes the group.
   *
   * @param leaderId the node that leads it; null while there is none
   */
  record Description(long keys, long bytes, long revision, @Nullable String leaderId)
      implements SurveyReply {}
}
