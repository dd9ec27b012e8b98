package io.raftkv.formats;

import java.util.regex.Pattern;

/**
 * The rules for the documents of one file of Spring Boot. The keys of each document but the first
 * lie in a folder such as {@code #1}, where the starter looks for them.
 */
final class SpringDocuments {
  private static final Pattern CONDITION = Pattern.compile("spring[./]config[./]activate[./].+");

  private SpringDocuments() {}

  /** Returns the path of a document's keys. The first document has the number 0. */
  static String path(int number) {
    return number == 0 ? "" : "#" + number;
  }

  /** Returns whether a key makes its document depend on a profile or a platform. */
  static boolean isCondition(String key) {
    return CONDITION.matcher(key).matches();
  }
}
