package io.raftkv.formats;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.Properties;
import java.util.regex.Pattern;

/** Reads Java's properties. The JDK gets one property at a time, since it counts no lines. */
final class PropertiesReader {
  private static final Pattern COMMENT = Pattern.compile("[ \\t\\f]*[#!]");

  private PropertiesReader() {}

  static void read(String text, Entries entries) throws BadLine {
    Iterator<String> lines = text.lines().iterator();
    for (int number = 1; lines.hasNext(); number++) {
      int first = number;
      String line = lines.next();
      if (line.equals("#---") || line.equals("!---")) {
        entries.lose("the documents that Spring separates by #--- are imported as one");
      }
      if (COMMENT.matcher(line).lookingAt()) {
        continue;
      }
      StringBuilder property = new StringBuilder(line);
      for (; isContinued(line) && lines.hasNext(); number++) {
        line = lines.next();
        property.append('\n').append(line);
      }
      Properties parsed = parse(first, property.toString());
      for (String key : parsed.stringPropertyNames()) {
        entries.add(first, key, parsed.getProperty(key, ""));
      }
    }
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
