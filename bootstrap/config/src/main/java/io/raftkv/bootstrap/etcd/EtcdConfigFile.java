package io.raftkv.bootstrap.etcd;

import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.ConfigFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Reads etcd's configuration file. Its keys are the names of the flags, except within sections. */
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
          "allowed-cn",
          "client-cert-allowed-cn",
          "allowed-hostname",
          "client-cert-allowed-hostname",
          "peer-allowed-cn",
          "peer-cert-allowed-cn",
          "peer-allowed-hostname",
          "peer-cert-allowed-hostname");

  private final Path path;
  private final EtcdFlags flags = new EtcdFlags();

  private EtcdConfigFile(Path path) {
    this.path = path;
  }

  static EtcdFlags read(Path path) throws ConfigException {
    EtcdConfigFile file = new EtcdConfigFile(path);
    Node root = ConfigFile.compose(path, "--config-file");
    if (root != null && !root.getTag().equals(Tag.NULL)) {
      file.section("", root, 0);
    }
    return file.flags;
  }

  private void section(String prefix, Node node, int depth) throws ConfigException {
    if (!(node instanceof MappingNode mapping) || depth > 3) {
      throw new ConfigException(where(node) + ": expected keys with values, such as name: a");
    }
    for (NodeTuple entry : mapping.getValue()) {
      String key = scalar(entry.getKeyNode());
      Node value = entry.getValueNode();
      if (value instanceof MappingNode) {
        section(
            key.equals("<<") ? prefix : SECTIONS.getOrDefault(key, prefix + key + "."),
            value,
            depth + 1);
      } else {
        flags.put(
            RENAMED.getOrDefault(prefix + key, prefix + key),
            text(value),
            key + " at " + where(entry.getKeyNode()));
      }
    }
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
