package io.raftkv.application.visit;

/** A question about the size and the state of a group. */
public sealed interface SurveyVisit extends Visit.Question {
  /** Asks for the size and the leader of the group. */
  record Describe() implements SurveyVisit {}
}
