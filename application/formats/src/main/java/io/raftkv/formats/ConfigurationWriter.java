package io.raftkv.formats;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Writes keys and values as a configuration file from which the same ones are read again. */
public final class ConfigurationWriter {
  /** The deepest nesting. Below it, names keep their slashes. */
  private static final int DEPTH_MAX = 20;

  /** The values that need no quotes, since each reader gives back the same text. */
  private static final Pattern LITERAL = Pattern.compile("true|false|0|-?[1-9][0-9]{0,8}");

  /** The result of writing. */
  public sealed interface Result {}

  /** The whole file. */
  public record Written(String text) implements Result {}

  /** The format cannot hold a key. */
  public record Refused(String key, String reason) implements Result {}

  private ConfigurationWriter() {}

  /** Writes YAML, JSON or properties. Names are nested at their slashes, except in properties. */
  public static Result write(Format format, SortedMap<String, byte[]> keys) {
    for (Map.Entry<String, byte[]> each : keys.entrySet()) {
      if (each.getKey().isEmpty()) {
        return new Refused("", "has no name after the prefix");
      }
      if (format != Format.YAML && text(each.getValue()) == null) {
        return new Refused(each.getKey(), "has a value that is no text");
      }
    }
    try {
      String text =
          switch (format) {
            case YAML -> yaml(keys);
            case JSON -> json(keys);
            case PROPERTIES -> properties(keys);
            case EXPORT, ENV, SPRING ->
                throw new IllegalArgumentException("no writer for " + format);
          };
      return checked(format, text, keys);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // writing to memory does not fail
    }
  }

  private static Result checked(Format format, String text, SortedMap<String, byte[]> keys) {
    SortedMap<String, byte[]> missing = new TreeMap<>(keys);
    if (ConfigurationFile.read(format, text.getBytes(UTF_8), Long.MAX_VALUE)
        instanceof ConfigurationFile.Read read) {
      for (Entry entry : read.entries()) {
        missing.computeIfPresent(
            new String(entry.key(), UTF_8),
            (_, value) -> Arrays.equals(value, entry.value()) ? null : value);
      }
    }
    return missing.isEmpty()
        ? new Written(text)
        : new Refused(missing.firstKey(), "would not be imported as it is");
  }

  private static @Nullable String text(byte[] value) {
    String text = new String(value, UTF_8);
    return Arrays.equals(text.getBytes(UTF_8), value) ? text : null;
  }

  /** Returns the members of a folder. Each is a value, or a map or list of further members. */
  private static Map<String, Object> tree(SortedMap<String, byte[]> keys, int depth) {
    Map<String, Object> members = new TreeMap<>();
    Map<String, SortedMap<String, byte[]>> folders = new TreeMap<>();
    keys.forEach(
        (key, value) -> {
          int slash = key.indexOf('/');
          if (depth == DEPTH_MAX
              || slash <= 0
              || slash == key.length() - 1
              || keys.containsKey(key.substring(0, slash))) {
            members.put(key, value);
          } else {
            folders
                .computeIfAbsent(key.substring(0, slash), _ -> new TreeMap<>())
                .put(key.substring(slash + 1), value);
          }
        });
    folders.forEach((name, inner) -> members.put(name, listIfNumbered(tree(inner, depth + 1))));
    return members;
  }

  private static Object listIfNumbered(Map<String, Object> members) {
    List<Object> elements = new ArrayList<>();
    for (Object next = members.get("0");
        next != null;
        next = members.get(String.valueOf(elements.size()))) {
      elements.add(next);
    }
    return elements.size() == members.size() ? elements : members;
  }

  private static String yaml(SortedMap<String, byte[]> keys) {
    DumperOptions options = new DumperOptions();
    options.setSplitLines(false);
    options.setIndicatorIndent(2);
    options.setIndentWithIndicator(true);
    StringWriter out = new StringWriter();
    new Yaml(options).serialize(node(tree(keys, 0)), out);
    return out.toString();
  }

  private static Node node(Object member) {
    if (member instanceof Map<?, ?> members) {
      List<NodeTuple> tuples = new ArrayList<>();
      members.forEach(
          (name, value) ->
              tuples.add(new NodeTuple(scalar(Tag.STR, name.toString()), node(value))));
      return new MappingNode(Tag.MAP, tuples, FlowStyle.BLOCK);
    }
    if (member instanceof List<?> elements) {
      return new SequenceNode(
          Tag.SEQ, elements.stream().map(ConfigurationWriter::node).toList(), FlowStyle.BLOCK);
    }
    String text = text((byte[]) member);
    if (text == null) {
      return scalar(Tag.BINARY, Base64.getEncoder().encodeToString((byte[]) member));
    }
    if (LITERAL.matcher(text).matches()) {
      return scalar(text.endsWith("e") ? Tag.BOOL : Tag.INT, text);
    }
    return scalar(Tag.STR, text);
  }

  /** The emitter adds quotes where the style cannot hold the text. */
  private static Node scalar(Tag tag, String text) {
    ScalarStyle style = text.contains("\n") ? ScalarStyle.LITERAL : ScalarStyle.PLAIN;
    boolean hasOtherBreak = text.chars().anyMatch(c -> c == 0x85 || c == 0x2028 || c == 0x2029);
    return new ScalarNode(tag, text, null, null, hasOtherBreak ? ScalarStyle.DOUBLE_QUOTED : style);
  }

  private static String json(SortedMap<String, byte[]> keys) throws IOException {
    StringWriter out = new StringWriter();
    DefaultIndenter lines = new DefaultIndenter("  ", "\n");
    Separators colons =
        Separators.createDefaultInstance().withObjectFieldValueSpacing(Separators.Spacing.AFTER);
    try (JsonGenerator json = new JsonFactory().createGenerator(out)) {
      json.setPrettyPrinter(
          new DefaultPrettyPrinter(colons).withObjectIndenter(lines).withArrayIndenter(lines));
      write(json, tree(keys, 0));
    }
    return out + "\n";
  }

  private static void write(JsonGenerator json, Object member) throws IOException {
    if (member instanceof Map<?, ?> members) {
      json.writeStartObject();
      for (Map.Entry<?, ?> each : members.entrySet()) {
        json.writeFieldName(each.getKey().toString());
        write(json, each.getValue());
      }
      json.writeEndObject();
    } else if (member instanceof List<?> elements) {
      json.writeStartArray();
      for (Object element : elements) {
        write(json, element);
      }
      json.writeEndArray();
    } else {
      String text = new String((byte[]) member, UTF_8);
      if (LITERAL.matcher(text).matches()) {
        json.writeRawValue(text);
      } else {
        json.writeString(text);
      }
    }
  }

  /** The file is ASCII, since programs differ in the encoding that they expect. */
  private static String properties(SortedMap<String, byte[]> keys) throws IOException {
    StringBuilder out = new StringBuilder();
    for (Map.Entry<String, byte[]> each : keys.entrySet()) {
      Properties one = new Properties();
      one.setProperty(each.getKey(), new String(each.getValue(), UTF_8));
      ByteArrayOutputStream stored = new ByteArrayOutputStream();
      one.store(stored, null);
      stored
          .toString(UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .forEach(line -> out.append(line).append('\n'));
    }
    return out.toString();
  }
}
