package io.raftkv.client.cli.io;

/**
 * A revision as users write it: RaftKV's own as a number, or one of etcd's API as {@code etcd:N}.
 */
public final class Revisions {
  /** The second form, for help texts. */
  public static final String OF_ETCD = "etcd:N for one of etcd's API";

  /** The difference between the two counts. */
  public static final String COUNTS =
      "Revisions are RaftKV's own. Those of etcd's API are higher by one; give them as etcd:N.";

  static final String ETCD = "etcd:";

  private Revisions() {}

  /** Returns RaftKV's revision for an option's text. Only a plain 0 gives 0. */
  public static long parse(String option, String text) {
    boolean isEtcd = text.startsWith(ETCD);
    try {
      long number = Long.parseLong(text.substring(isEtcd ? ETCD.length() : 0));
      if (number >= (isEtcd ? 2 : 0)) {
        return isEtcd ? number - 1 : number;
      }
    } catch (NumberFormatException _) {
      // answered below, like a number that is too low
    }
    throw new CliException(
        CliException.USAGE,
        option + " is a positive number, or etcd:N for one above 1 of etcd's API");
  }

  /** Returns a note that names a revision in both counts. */
  public static String bothCounts(String option, String text) {
    long own = parse(option, text);
    return "Note: RaftKV's revision %s is revision %s in etcd's API".formatted(own, own + 1)
        + (text.startsWith(ETCD)
            ? ""
            : ". If your number is from etcd's API, give " + option + " " + ETCD + own);
  }
}
