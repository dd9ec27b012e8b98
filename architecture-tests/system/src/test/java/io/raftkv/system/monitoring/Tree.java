package io.raftkv.system.monitoring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;

/** A part of a YAML or JSON document. */
public record Tree(@Nullable Object value) {
  public static Tree of(String text) {
    return new Tree(new Yaml().load(text));
  }

  public static Tree read(Path file) throws IOException {
    return of(Files.readString(file));
  }

  /** Returns the value with this name, or an empty tree if the name does not exist. */
  public Tree at(String name) {
    return new Tree(value instanceof Map<?, ?> map ? map.get(name) : null);
  }

  /** Returns the elements of a list, or an empty list if this is no list. */
  public List<Tree> elements() {
    return value instanceof List<?> list ? list.stream().map(Tree::new).toList() : List.of();
  }

  /** Returns the names in a map, or an empty set if this is no map. */
  public Set<String> names() {
    Set<String> names = new TreeSet<>();
    if (value instanceof Map<?, ?> map) {
      map.keySet().forEach(name -> names.add(String.valueOf(name)));
    }
    return names;
  }

  /** Returns a scalar as text, or an empty text if there is no value. */
  public String text() {
    return value == null ? "" : value.toString().strip();
  }

  /** Returns a whole number. */
  public int number() {
    if (value instanceof Integer number) {
      return number;
    }
    throw new AssertionError("no whole number: " + value);
  }
}
