package io.raftkv.formats;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads Java's properties. The JDK gets one property at a time, since it counts no lines. */
final class PropertiesReader {
  private static final Pattern COMMENT = Pattern.compile("[ \\t\\f]*([#!]).*", Pattern.DOTALL);
  private static final Pattern SEPARATOR = Pattern.compile("([#!])---[ \\t\\f]*");

  /** The memory of a property besides its text. */
  private static final int PROPERTY_BYTES = 100;

  /** A key of a list's element, such as {@code admins[0]} or {@code servers[1].host}. */
  private static final Pattern ELEMENT = Pattern.compile("(.+?)\\[[0-9]+\\].*", Pattern.DOTALL);

  private record Property(int line, int document, String key, String value) {}

  private PropertiesReader() {}

  static void read(String text, Entries entries) throws BadLine {
    List<Property> all = properties(text, entries);
    boolean hasDocuments =
        all.stream().anyMatch(each -> SpringDocuments.isCondition(each.key)) || overridesKey(all);
    for (Property each : all) {
      if (each.document > 0 && !hasDocuments) {
        entries.lose("the documents that Spring separates by #--- are imported as one");
      }
      String path = hasDocuments ? SpringDocuments.path(each.document) : "";
      String key = path.isEmpty() ? each.key : entries.below(each.line, path, each.key);
      entries.add(each.line, key, each.value);
      Matcher element = ELEMENT.matcher(key);
      if (element.matches()) {
        entries.addList(each.line, element.group(1), '[');
      }
    }
  }

  /** Returns whether a later document has a key of an earlier one. */
  private static boolean overridesKey(List<Property> all) {
    Map<String, Integer> documents = new HashMap<>();
    return all.stream()
        .anyMatch(each -> documents.computeIfAbsent(each.key, _ -> each.document) != each.document);
  }

  private static List<Property> properties(String text, Entries entries) throws BadLine {
    List<Property> all = new ArrayList<>();
    Iterator<String> lines = text.lines().iterator();
    int document = 0;
    String comment = ""; // the sign of the comment that has come since the last property
    for (int number = 1; lines.hasNext(); number++) {
      int first = number;
      String line = lines.next();
      Matcher separator = SEPARATOR.matcher(line);
      if (separator.matches() && !separator.group(1).equals(comment)) {
        document = all.isEmpty() ? 0 : all.getLast().document + 1;
        continue;
      }
      Matcher sign = COMMENT.matcher(line);
      if (sign.matches()) {
        comment = sign.group(1);
        continue;
      }
      StringBuilder property = new StringBuilder(line);
      for (; isContinued(line) && lines.hasNext(); number++) {
        line = lines.next();
        property.append('\n').append(line);
      }
      Properties parsed = parse(first, property.toString());
      for (String key : parsed.stringPropertyNames()) {
        entries.count(first, PROPERTY_BYTES);
        all.add(new Property(first, document, key, parsed.getProperty(key, "")));
        comment = "";
      }
    }
    return all;
  }

  private static boolean isContinued(String line) {
    int end = line.length();
    while (end > 0 && line.charAt(end - 1) == '\\') {
      end--;
    }
    return (line.length() - end) % 2 == 1;
  }

  private static Properties parse(int line, String property) throws BadLine {
    Properties parsed = new Properties();
    try {
      parsed.load(new StringReader(property));
    } catch (IllegalArgumentException e) {
      throw new BadLine(line, "\\u needs four hexadecimal digits; write \\\\ for a backslash");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return parsed;
  }
}
