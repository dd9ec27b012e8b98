package io.raftkv.adapters.keys;

import io.raftkv.application.port.MasterKeys;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a key in the Transit engine of Vault.
 *
 * @param server the scheme, host and port
 * @param mount the engine's path, which may have slashes
 */
record VaultAddress(String server, String mount, String key) implements SourceAddress {
  private static final String SEGMENT = "\\w[\\w.-]*";
  private static final Pattern FORM =
      Pattern.compile(
          "(https?://[^/?#@]+)/v1/(%1$s(?:/%1$s){0,20})/keys/(%1$s)".formatted(SEGMENT));
  private static final String EXPECTED =
      "vault:URL, such as vault:https://vault.example:8200/v1/transit/keys/raftkv";
  private static final int PORT_MAX = 65_535;

  static VaultAddress parse(String url) {
    Matcher parts = FORM.matcher(url);
    if (!parts.matches()) {
      throw new IllegalArgumentException(EXPECTED);
    }
    if (!ServiceCall.isPrivate(server(parts.group(1)))) {
      throw new IllegalArgumentException("vault:URL with https, or with http on loopback");
    }
    return new VaultAddress(parts.group(1), parts.group(2), parts.group(3));
  }

  private static URI server(String text) {
    try {
      URI server = new URI(text);
      if (server.getHost() == null || server.getPort() > PORT_MAX) {
        throw new IllegalArgumentException(EXPECTED);
      }
      return server;
    } catch (URISyntaxException repeatsTheText) {
      throw new IllegalArgumentException(EXPECTED);
    }
  }

  /** Returns the path of {@code encrypt} or {@code decrypt}, as a policy names it. */
  String path(String operation) {
    return mount + "/" + operation + "/" + key;
  }

  URI url(String operation) {
    return URI.create(server + "/v1/" + path(operation));
  }

  /** Returns the name of a master key up to its version. It lacks the host, so Vault may move. */
  String namePrefix() {
    return "vault:" + mount + "/" + key + ":v";
  }

  @Override
  public MasterKeys open(KeyEnvironment variables) {
    return new VaultKeys(this, new VaultAccess(variables));
  }

  @Override
  public String toString() {
    return "vault:" + url("keys");
  }
}
