package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.ConfigFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads etcd's configuration file. Its keys are the names of the flags in any case, except within
 * sections.
 */
final class EtcdConfigFile {
  private static final Map<String, String> SECTIONS =
      Map.of(
          "client-transport-security",
          "",
          "peer-transport-security",
          "peer-",
          "discovery-config",
          "discovery-",
          "client",
          "discovery-",
          "socket-options",
          "socket-");
  private static final Map<String, String> RENAMED =
      Map.of(
          "discovery-auth.username",
          "discovery-user",
          "discovery-auth.password",
          "discovery-password",
          "skip-client-san-verification",
          "client-skip-client-san-verification",
          "allowed-cn",
          "client-cert-allowed-cn",
          "allowed-hostname",
          "client-cert-allowed-hostname",
          "peer-peer-client-cert-auth",
          "peer-client-cert-auth",
          "peer-allowed-cn",
          "peer-cert-allowed-cn",
          "peer-allowed-hostname",
          "peer-cert-allowed-hostname");

  private static final String OFF = "(?i)|false|f|0|no|off";

  private final Path path;
  private final EtcdFlags flags = new EtcdFlags();

  private EtcdConfigFile(Path path) {
    this.path = path;
  }

  static EtcdFlags read(Path path) throws ConfigException {
    EtcdConfigFile file = new EtcdConfigFile(path);
    Node root = ConfigFile.compose(path, "--config-file");
    if (root != null && !root.getTag().equals(Tag.NULL)) {
      file.section("", root, 0, false);
    }
    return file.flags;
  }

  private void section(String prefix, Node node, int depth, boolean isSecurity)
      throws ConfigException {
    if (!(node instanceof MappingNode mapping) || depth > 3) {
      throw new ConfigException(where(node) + ": expected keys with values, such as name: a");
    }
    for (NodeTuple entry : mapping.getValue()) {
      String written = scalar(entry.getKeyNode());
      String key = written.toLowerCase(Locale.ROOT);
      Node value = entry.getValueNode();
      if (value instanceof MappingNode) {
        section(
            key.equals("<<") ? prefix : SECTIONS.getOrDefault(key, prefix + key + "."),
            value,
            depth + 1,
            isSecurity || key.endsWith("-transport-security"));
      } else {
        put(prefix + key, text(value), written + " at " + where(entry.getKeyNode()), isSecurity);
      }
    }
  }

  private void put(String key, String text, String origin, boolean isSecurity)
      throws ConfigException {
    String name = RENAMED.getOrDefault(key, key.replace("discovery-secure.", "discovery-"));
    boolean isOff = text.matches(OFF);
    // The translation judges ca-file, which old files have beside trusted-ca-file.
    boolean isKnown =
        EtcdFlagNames.isKnown(name) || RENAMED.containsKey(key) || name.matches("(peer-)?ca-file");
    if (isSecurity && !isKnown && !isOff) {
      throw new ConfigException(
          origin + ": no such key in a security section; correct or remove it");
    }
    if (EtcdFlagNames.isCheck(name) && isOff && !flags.peek(name).matches(OFF)) {
      throw new ConfigException(origin + ": it switches off " + flags.origin(name) + "; keep one");
    }
    flags.put(name, text, origin);
  }

  private String text(Node node) throws ConfigException {
    List<String> elements = new ArrayList<>();
    for (Node element : node instanceof SequenceNode list ? list.getValue() : List.of(node)) {
      elements.add(scalar(element));
    }
    return String.join(",", elements);
  }

  private String scalar(Node node) throws ConfigException {
    if (node instanceof ScalarNode scalar) {
      return node.getTag().equals(Tag.NULL) ? "" : scalar.getValue();
    }
    throw new ConfigException(where(node) + ": expected a single value");
  }

  private String where(Node node) {
    return path + ":" + (node.getStartMark().getLine() + 1);
  }
}
