package io.raftkv.bootstrap.tools.init;

import io.raftkv.bootstrap.tools.context.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The link from a site to the other one, as it is kept in the folder of the secrets.
 *
 * @param peers the URLs of the other site's nodes, separated by commas
 * @param token the secret of both sites
 * @param isStandby whether this site begins as the standby
 */
record OtherSite(String peers, String token, boolean isStandby) {
  static final String FILE = "other-site.txt";

  private static final String STANDBY = "standby";

  static OtherSite of(List<NodeSpec> nodes, String token, boolean isStandby) {
    return new OtherSite(
        nodes.stream().map(node -> "https://" + node.http()).collect(Collectors.joining(",")),
        token,
        isStandby);
  }

  /** Returns the link in a folder of secrets; null if the site has no other. */
  static @Nullable OtherSite read(Path secrets) throws IOException {
    Path file = secrets.resolve(FILE);
    if (Files.notExists(file)) {
      return null;
    }
    Matcher words =
        Pattern.compile("(primary|standby)\\s+([\\w.:/,\\[\\]-]+)\\s+([\\w+/=.-]+)")
            .matcher(Files.readString(file).strip());
    if (!words.matches()) {
      throw new ToolException(
          ToolException.FAILED,
          file + " must hold the word primary or standby, the other site's URLs, and the token");
    }
    return new OtherSite(words.group(2), words.group(3), words.group(1).equals(STANDBY));
  }

  String fileText() {
    return String.join("\n", isStandby ? STANDBY : "primary", peers, token, "");
  }

  /** Returns the section of a node's settings. */
  String yaml() {
    return """
        standby:
          peer: "%s"
          token: "%s"
          follow_when_empty: %s
          ca_file: "${config.dir}/ca.pem"
          cert_file: "${config.dir}/cert.pem"
          key_file: "${config.dir}/key.pem"
        """
        .formatted(peers, token, isStandby);
  }

  /** Leaves the token out. */
  @Override
  public String toString() {
    return peers;
  }
}
