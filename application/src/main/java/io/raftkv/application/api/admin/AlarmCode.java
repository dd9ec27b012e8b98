package io.raftkv.application.api.admin;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The kinds of alarms. Programs know them by their codes, which never change. */
public enum AlarmCode {
  /** Writes that add data are refused. */
  STORE_FULL("the store is full", "the store has room again"),
  /** The keys take much of the memory that they may take. */
  STORE_ALMOST_FULL("the store is almost full", "the store has enough room again"),
  /** The disk with the node's data has little room. */
  DISK_ALMOST_FULL("the disk is almost full", "the disk has enough room again"),
  /** Writes are refused for lack of room on the disk. */
  DISK_FULL("the disk is full", null),
  /** The cluster takes no writes. */
  NO_LEADER("the cluster has no leader", "the cluster has a leader again"),
  /** Another member is away. */
  MEMBER_SILENT("a member does not answer", null),
  /** A token of one node is worth nothing at another. */
  JWT_SECRET_DIFFERS(
      "auth.jwt_secret differs between the nodes", "all nodes have the same auth.jwt_secret again"),
  /** The node's data differ from those of another node. */
  STATE_DIFFERS("the data of two nodes differ", null),
  /** The node's wall clock differs from the store's time. */
  CLOCK_WRONG("the clock is wrong", "the clock agrees with the store's time again"),
  /** The node's certificate or its authority expires within 30 days. */
  CERTIFICATE_EXPIRING("the certificate expires soon", null),
  /** No client accepts the node's certificate. */
  CERTIFICATE_EXPIRED("the certificate has expired", null),
  /** The node could not start again, because its master key cannot be used. */
  MASTER_KEY_UNUSABLE("the master key cannot be used", "the master key can be used again"),
  /** A port refuses clients. */
  CONNECTIONS_FULL("a port has no free connections", null),
  /** The cluster has lost writes that this node knew to be committed. */
  WRITES_LOST("acknowledged writes were lost", "the lost writes are no longer kept"),
  /** The node's disk or process is far slower than those of other voters. */
  NODE_SLOW("the node is slow", "the node is no longer slow"),
  /** A disk of the node completes no write. */
  DISK_STALLED("the disk hangs", "the disk works again"),
  /** The node takes no writes until it has opened its log again. */
  LOG_STALLED("the log takes no writes", "the log takes writes again"),
  /** Another member leads, but does not reach this node. */
  CUT_OFF("the leader does not reach the node", "the node is no longer cut off"),
  /** An output of the server's log takes no lines. */
  LOG_BLOCKED("the log's output is blocked", "the log's output takes lines again"),
  /** The members have different values of a setting that they must agree on. */
  SETTINGS_DIFFER("the members' settings differ", "the members' settings agree again"),
  /** The clocks of the members differ, and no majority decides between them. */
  CLOCKS_DISAGREE("the store's time is in doubt", "the members agree on the time again"),
  /** A replica of the node applies nothing, or its shard has no leader. */
  GROUP_STALLED("a group makes no progress", "all groups make progress again"),
  /** The backups or the continuous backup fall behind. */
  BACKUP_STALLED("the backup stands still", "the backup goes on again"),
  /** The standby cannot copy or follow its primary, or is far behind. Both sites raise this. */
  STANDBY_STALLED("the standby does not follow its primary", "the standby is no longer stalled"),
  /** The node may lack acknowledged writes, so it helps to elect no leader. */
  VOTE_WITHHELD("the node withholds its vote", null),
  /** A second server has run with a copy of a member's files. */
  MEMBER_DUPLICATED("two servers have a member's name", "the second server is gone"),
  /** The voters are not those of the node's list. */
  MEMBERS_DIFFER("the voters differ from the list of members", "the voters are those of the list"),
  /** The node is not ready, waiting does not help, and no other alarm names the cause. */
  NOT_SERVING("the node does not serve", "the node serves again");

  private final String summary;
  private final @Nullable String over;

  /**
   * Creates a kind.
   *
   * @param over the text for the log when the problem is over; null if the part of the server that
   *     finds the problem logs its begin and end
   */
  AlarmCode(String summary, @Nullable String over) {
    this.summary = summary;
    this.over = over;
  }

  /** Returns the code for programs. */
  public String code() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the text for the log when the problem is over; null if the alarm has none. */
  public @Nullable String over() {
    return over;
  }

  /** Returns the problem in a few words; the code itself if it is one of a later version. */
  public static String summary(String code) {
    for (AlarmCode known : values()) {
      if (known.code().equals(code)) {
        return known.summary;
      }
    }
    return code;
  }
}
