package io.raftkv.bootstrap.config;

import io.raftkv.bootstrap.problem.IoReason;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** A configuration file in YAML. JSON works too, since it is a part of YAML. */
public final class ConfigFile {
  private final Path path;
  private final Map<String, String> environment;
  private final List<RawSetting> found = new ArrayList<>();
  private final Map<String, String> lines = new HashMap<>();

  private ConfigFile(Path path, Map<String, String> environment) {
    this.path = path;
    this.environment = environment;
  }

  /**
   * Reads all values of the file.
   *
   * @throws ConfigException if the file cannot be read, is malformed, or has an unknown key
   */
  static List<RawSetting> read(Path path, Map<String, String> environment) throws ConfigException {
    ConfigFile file = new ConfigFile(path, environment);
    Node root = compose(path, "--config");
    if (root != null) {
      file.section("", root);
    }
    return file.found;
  }

  /**
   * Parses a file. Returns null if it is empty.
   *
   * @param flag the flag that names the file, for messages
   */
  @SuppressWarnings("exports") // for another package of this module
  public static @Nullable Node compose(Path path, String flag) throws ConfigException {
    // Reads UTF-8, and UTF-16 with a byte-order mark, which some editors on Windows write.
    try (Reader reader = new UnicodeReader(Files.newInputStream(path))) {
      return new Yaml(new LoaderOptions()).compose(reader);
    } catch (IOException e) {
      throw unreadable(path, flag, e);
    } catch (MarkedYAMLException e) {
      throw new ConfigException(
          path
              + ":"
              + (e.getProblemMark() == null ? 1 : e.getProblemMark().getLine() + 1)
              + ": not valid YAML or JSON: "
              + problem(e));
    } catch (YAMLException e) {
      if (e.getCause() instanceof IOException error) {
        throw unreadable(path, flag, error);
      }
      throw new ConfigException(path + ": not valid YAML or JSON: " + firstLine(e));
    }
  }

  private static ConfigException unreadable(Path path, String flag, IOException error) {
    return new ConfigException(
        path
            + ": the configuration file cannot be read ("
            + IoReason.alone(error)
            + "); check "
            + flag);
  }

  /**
   * Returns what is wrong with the file. A message that names an alias, an anchor or a tag is
   * replaced, because the name may be part of a secret.
   */
  private static String problem(MarkedYAMLException e) {
    String problem = String.valueOf(e.getProblem());
    return problem.contains("alias") || problem.contains("anchor") || problem.contains("tag")
        ? "a value that begins with *, & or ! must be written in quotes"
        : problem;
  }

  private static String firstLine(YAMLException e) {
    String message = e.getMessage();
    return message == null ? "unreadable" : message.lines().findFirst().orElse("unreadable");
  }

  private void section(String prefix, Node node) throws ConfigException {
    if (node.getTag().equals(Tag.NULL)) {
      return; // all settings of the section are left out, or are comments
    }
    if (!(node instanceof MappingNode mapping)) {
      throw new ConfigException(
          where(node)
              + ": "
              + (prefix.isEmpty() ? "the file" : prefix)
              + " must hold keys with values, such as http_addr: \":8080\"");
    }
    for (NodeTuple entry : mapping.getValue()) {
      if (!(entry.getKeyNode() instanceof ScalarNode key)) {
        throw new ConfigException(where(entry.getKeyNode()) + ": a key must be a plain word");
      }
      String name = prefix.isEmpty() ? key.getValue() : prefix + "." + key.getValue();
      var setting = SettingNames.find(name);
      boolean isSection =
          Settings.all().stream().anyMatch(any -> any.name().startsWith(name + "."));
      if (isSection && (setting.isEmpty() || mayBeSection(entry.getValueNode()))) {
        section(name, entry.getValueNode());
      } else if (setting.isPresent()) {
        value(setting.get(), name, entry.getValueNode());
      } else {
        Optional<String> meant =
            prefix.isEmpty() ? SettingNames.nearestOnTop(name) : SettingNames.nearest(name);
        throw new ConfigException(
            where(key)
                + ": unknown key "
                + name
                + "; "
                + meant.map(nearest -> "did you mean " + nearest + "?").orElse("see --help"));
      }
    }
  }

  /** Tells a section from the short name of a setting, such as {@code auth: true}. */
  private static boolean mayBeSection(Node node) {
    return node instanceof MappingNode || node.getTag().equals(Tag.NULL);
  }

  private void value(Setting<?> setting, String name, Node node) throws ConfigException {
    String text = text(setting, name, node, setting.type().isList());
    String earlier = lines.putIfAbsent(setting.name(), where(node));
    if (earlier != null) {
      throw new ConfigException(
          where(node) + ": " + name + " is set twice, first at " + earlier + "; keep one");
    }
    found.add(new RawSetting(setting, name, text, where(node)));
  }

  /** Returns the text of a value. A setting with several values may have a YAML list. */
  private String text(Setting<?> setting, String name, Node node, boolean list)
      throws ConfigException {
    if (node instanceof ScalarNode scalar && !node.getTag().equals(Tag.NULL)) {
      if (!node.getTag().startsWith(Tag.PREFIX)) {
        throw new ConfigException(
            where(node) + ": " + name + " must be written in quotes, since it begins with !");
      }
      String folder = String.valueOf(path.toAbsolutePath().getParent());
      return new Interpolation(environment, folder, where(node), setting.isSecret())
          .expand(scalar.getValue());
    }
    if (!list || !(node instanceof SequenceNode sequence)) {
      throw new ConfigException(
          where(node) + ": " + name + " must have one value; give it one, or remove the setting");
    }
    List<String> texts = new ArrayList<>();
    for (Node element : sequence.getValue()) {
      String text = text(setting, name, element, false);
      if (text.contains(",")) {
        throw new ConfigException(where(element) + ": " + name + ": an element must have no comma");
      }
      texts.add(text);
    }
    return String.join(",", texts);
  }

  private String where(Node node) {
    return path + ":" + (node.getStartMark().getLine() + 1);
  }
}
