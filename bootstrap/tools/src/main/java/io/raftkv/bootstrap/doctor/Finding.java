package io.raftkv.bootstrap.doctor;

/**
 * One result of a check of {@code raftkv doctor}.
 *
 * @param subject the subject, as a word or a setting's name
 * @param text the state of the subject
 * @param advice how to correct it; empty if all is well
 */
public record Finding(Level level, String subject, String text, String advice) {
  public enum Level {
    OK,
    /** A problem that may show only when it matters. */
    WARN,
    FAIL
  }

  static Finding ok(String subject, String text) {
    return new Finding(Level.OK, subject, text, "");
  }

  static Finding warn(String subject, String text, String advice) {
    return new Finding(Level.WARN, subject, text, advice);
  }

  static Finding fail(String subject, String text, String advice) {
    return new Finding(Level.FAIL, subject, text, advice);
  }
}
