package io.raftkv.bootstrap.doctor;

import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.PeerLinks;
import io.raftkv.bootstrap.config.Settings;
import java.util.List;

/**
 * The check that the server accepts the protection of its links, and that a node which requires the
 * token there does not lock out members of 1.3.0. In that release, a token only guards joins.
 *
 * @param isNew whether the node has no data yet
 * @param lastRun the security settings of the node's last run
 */
record LinksCheck(Configuration settings, boolean isNew, List<String> lastRun) implements Check {
  static final String UPGRADE_STEP =
      "to upgrade from 1.3.0, set tls.peer_allow_plain=true, and remove it in a second rolling"
          + " restart";

  @Override
  public List<Finding> check() {
    try {
      PeerLinks.check(settings);
    } catch (ConfigException refused) {
      return List.of(Finding.fail("links", refused.line(), "no server starts until that is set"));
    }
    if (PeerLinks.of(settings) != PeerLinks.TOKEN || !PeerLinks.areRequired(settings)) {
      return List.of();
    }
    String name = Settings.CLUSTER_TOKEN.name();
    String text = "all links between nodes are encrypted and authenticated";
    if (lastRun.contains(name)) {
      return List.of(Finding.ok(name, text));
    }
    return List.of(
        isNew
            ? Finding.ok(name, text + "; " + UPGRADE_STEP)
            : Finding.warn(
                name,
                "this node's last run did not require the token on its links; its next run cannot"
                    + " reach a member that still runs 1.3.0",
                UPGRADE_STEP));
  }
}
