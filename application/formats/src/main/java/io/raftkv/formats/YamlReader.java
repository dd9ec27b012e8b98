package io.raftkv.formats;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.resolver.Resolver;

/** Reads YAML from its nodes, so that a scalar becomes a number or a boolean only for Spring. */
final class YamlReader {
  /** The memory of one of SnakeYAML's nodes, with its marks. */
  private static final int NODE_BYTES = 250;

  /** The bytes that count for following an alias. They bound the time for aliases of aliases. */
  private static final int VISIT_BYTES = 16;

  private final Entries entries;
  private int parsedLine = 1;
  private @Nullable SpringScalars spring;

  YamlReader(Entries entries, boolean isOfSpring) {
    this.entries = entries;
    this.spring = isOfSpring ? new SpringScalars() : null;
  }

  void read(String text) throws BadLine {
    LoaderOptions options = new LoaderOptions(); // the bounds of this class replace its own
    options.setCodePointLimit(Integer.MAX_VALUE);
    options.setMaxAliasesForCollections(Integer.MAX_VALUE);
    options.setNestingDepthLimit(Integer.MAX_VALUE);
    try {
      int[] all = YamlText.codePoints(text);
      measure(new ParserImpl(new YamlText(all), options));
      readDocuments(
          new Composer(new ParserImpl(new YamlText(all), options), new Resolver(), options));
    } catch (MarkedYAMLException e) {
      Mark context = e.getContextMark();
      String from = context == null ? "" : " " + e.getContext() + " from line " + line(context);
      throw new BadLine(line(e.getProblemMark()), "not valid YAML: " + e.getProblem() + from);
    } catch (ReaderException e) {
      throw new BadLine(
          FileText.lineAt(text, text.indexOf(e.getCodePoint())),
          "YAML does not allow the character U+%04X".formatted(e.getCodePoint()));
    } catch (YAMLException | IllegalArgumentException e) { // the latter for escapes such as \x
      throw new BadLine(parsedLine, "not valid YAML, here or just below: " + e.getMessage());
    }
  }

  /** Counts the memory and the depth of the nodes before any is built. */
  private void measure(Parser events) throws BadLine {
    int depth = 0;
    long ofEntries = 0; // at least every second scalar becomes an entry
    while (events.peekEvent() != null) {
      Event event = events.getEvent();
      parsedLine = line(event.getStartMark());
      entries.count(parsedLine, NODE_BYTES);
      ofEntries += event instanceof ScalarEvent ? Entries.ENTRY_BYTES / 2 : 0;
      entries.requireRoom(parsedLine, ofEntries);
      depth += event instanceof CollectionStartEvent ? 1 : 0;
      depth -= event instanceof CollectionEndEvent ? 1 : 0;
      checkDepth(parsedLine, depth);
    }
  }

  private void readDocuments(Composer nodes) throws BadLine {
    List<MappingNode> documents = new ArrayList<>();
    while (nodes.checkNode()) {
      Node document = nodes.getNode();
      if (document instanceof MappingNode mapping) {
        documents.add(mapping);
      } else if (!document.getTag().equals(Tag.NULL)) {
        throw new BadLine(
            line(document.getStartMark()), "the document is not a mapping of names to values");
      }
    }
    for (int i = 0; spring == null && documents.size() > 1; i++) {
      if (i == documents.size()) {
        throw new BadLine(
            line(documents.get(1).getStartMark()),
            "a second document begins; import each from a file of its own, or with kvcli import --format spring");
      }
      spring = hasCondition("", documents.get(i), 0) ? new SpringScalars() : null;
    }
    for (int i = 0; i < documents.size(); i++) {
      add(line(documents.get(i).getStartMark()), SpringDocuments.path(i), documents.get(i), 0);
    }
  }

  private boolean hasCondition(String path, MappingNode mapping, int depth) throws BadLine {
    for (NodeTuple member : members(mapping, depth)) {
      String key = path + name(member);
      if (SpringDocuments.isCondition(key)
          || (key.startsWith("spring")
              && member.getValueNode() instanceof MappingNode inner
              && hasCondition(key + "/", inner, depth + 1))) {
        return true;
      }
    }
    return false;
  }

  private void add(int line, String path, Node node, int depth) throws BadLine {
    checkDepth(line, depth);
    if (!node.getTag().startsWith(Tag.PREFIX)) {
      throw new BadLine(line, "a value cannot keep the tag " + node.getTag() + "; quote it");
    }
    if (node instanceof MappingNode mapping) {
      if (spring != null && depth > 0 && mapping.getValue().isEmpty()) {
        entries.add(line, entries.below(line, path, "{}"), ""); // the starter knows what it means
      }
      for (NodeTuple member : members(mapping, depth)) {
        int at = line(member.getKeyNode().getStartMark());
        add(at, entries.below(at, path, name(member)), member.getValueNode(), depth + 1);
      }
    } else if (node instanceof SequenceNode list) {
      if (spring != null && list.getValue().isEmpty()) {
        entries.add(line, path, ""); // this hides the elements of an earlier document
      }
      entries.addList(line, path, '/');
      int index = 0;
      for (Node element : list.getValue()) {
        int at = line(element.getStartMark());
        add(at, entries.below(at, path, String.valueOf(index++)), element, depth + 1);
      }
    } else if (node instanceof ScalarNode scalar && node.getTag().equals(Tag.BINARY)) {
      byte[] value = Entries.base64(line, scalar.getValue().replaceAll("\\s", ""));
      entries.add(line, Entries.utf8(line, path), value);
    } else if (node instanceof ScalarNode scalar) {
      entries.add(line, path, spring == null ? scalar.getValue() : spring.value(line, scalar));
    }
  }

  /** Returns a mapping's own members, and those that it merges in by {@code <<}. */
  private List<NodeTuple> members(MappingNode mapping, int depth) throws BadLine {
    int line = line(mapping.getStartMark());
    checkDepth(line, depth);
    entries.count(line, VISIT_BYTES * (1L + mapping.getValue().size()));
    List<NodeTuple> members = new ArrayList<>();
    List<Node> merged = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (NodeTuple member : mapping.getValue()) {
      Node value = member.getValueNode();
      if (member.getKeyNode().getTag().equals(Tag.MERGE)) {
        merged.addAll(value instanceof SequenceNode list ? list.getValue() : List.of(value));
      } else {
        names.add(name(member));
        members.add(member);
      }
    }
    for (Node source : merged) {
      if (!(source instanceof MappingNode other)) {
        throw new BadLine(line(source.getStartMark()), "<< can merge only mappings");
      }
      for (NodeTuple member : members(other, depth + 1)) {
        if (names.add(name(member))) {
          members.add(member);
        }
      }
    }
    return members;
  }

  private String name(NodeTuple member) throws BadLine {
    if (member.getKeyNode() instanceof ScalarNode name) {
      return spring == null ? name.getValue() : spring.name(line(name.getStartMark()), name);
    }
    throw new BadLine(
        line(member.getKeyNode().getStartMark()), "a name is no text; quote a value such as {{x}}");
  }

  private static void checkDepth(int line, int depth) throws BadLine {
    if (depth > Entries.DEPTH_MAX) {
      throw new BadLine(line, "it is nested more than " + Entries.DEPTH_MAX + " levels deep");
    }
  }

  private static int line(Mark mark) {
    return mark.getLine() + 1;
  }
}
