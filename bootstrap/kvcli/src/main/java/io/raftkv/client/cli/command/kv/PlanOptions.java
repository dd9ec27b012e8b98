package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.io.JsonText;
import picocli.CommandLine.Option;

/** The options of all commands that let the server plan their writes. */
public final class PlanOptions {
  static final String WITH_LEASES = "--with-leases";
  static final String WITH_LEASES_HELP =
      "also write and delete keys that have a lease, except those of locks";
  static final String IGNORE_QUOTA = "--ignore-quota";
  static final String IGNORE_QUOTA_HELP =
      "begin even if the keys seem not to fit into the server's memory";

  @Option(names = WITH_LEASES, description = WITH_LEASES_HELP)
  boolean withLeases;

  @Option(names = IGNORE_QUOTA, description = IGNORE_QUOTA_HELP)
  boolean ignoresQuota;

  public boolean withLeases() {
    return withLeases;
  }

  /** Returns the body of {@code POST /plan} for a prefix, to which the caller adds the target. */
  public ObjectNode request(byte[] prefix) {
    return JsonText.MAPPER
        .createObjectNode()
        .put("prefix_base64", prefix)
        .put("with_leases", withLeases)
        .put("ignore_quota", ignoresQuota);
  }
}
