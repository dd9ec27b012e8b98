package io.raftkv.formats;

import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;

/** The names and values that Spring Boot makes of the scalars of YAML. Not thread-safe. */
final class SpringScalars extends SafeConstructor {
  private static final Set<Tag> RESOLVED = Set.of(Tag.INT, Tag.FLOAT, Tag.BOOL);

  SpringScalars() {
    super(new LoaderOptions());
  }

  String value(int line, ScalarNode scalar) throws BadLine {
    if (scalar.getTag().equals(Tag.NULL)) {
      return "";
    }
    try {
      return RESOLVED.contains(scalar.getTag())
          ? String.valueOf(getConstructor(scalar).construct(scalar))
          : scalar.getValue();
    } catch (YAMLException | IllegalArgumentException _) {
      throw new BadLine(line, "a value does not fit its tag " + scalar.getTag() + "; quote it");
    }
  }

  /** Spring drops a slash from a name, unless the slash stands in brackets. */
  String name(int line, ScalarNode scalar) throws BadLine {
    String text = value(line, scalar);
    if (RESOLVED.contains(scalar.getTag())) {
      return text.matches("[0-9]+") ? text : "[" + text + "]";
    }
    return text.replaceAll("(\\[[^\\[\\]]*+\\])|/", "$1");
  }
}
