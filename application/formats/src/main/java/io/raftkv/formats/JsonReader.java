package io.raftkv.formats;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads JSON from its tokens, so that numbers keep their digits. */
final class JsonReader {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(Entries.DEPTH_MAX).build())
          .build();

  private static final Pattern ETCDCTL =
      Pattern.compile(
          "\\s*\\{\\s*(\"count\"\\s*:\\s*\\d+\\s*,\\s*)?\"header\"\\s*:\\s*\\{\\s*\"cluster_id\"");

  /** The end of Jackson's messages, which names its own classes and settings. */
  private static final Pattern INTERNALS =
      Pattern.compile("(?s)( \\([^()]*\\[Source:|: enable `|, from `| \\(not recognized as).*");

  private static final Set<String> PAIR_FIELDS = Set.of("key", "name", "value");
  private static final int FIELDS_MAX = 16;

  private final String text;
  private final JsonParser json;
  private final Entries entries;

  private JsonReader(String text, JsonParser json, Entries entries) {
    this.text = text;
    this.json = json;
    this.entries = entries;
  }

  static void read(String text, Entries entries) throws BadLine {
    try (JsonParser json = JSON.createParser(text)) {
      try {
        new JsonReader(text, json, entries).read();
      } catch (JsonProcessingException e) {
        String why = INTERNALS.matcher(e.getOriginalMessage()).replaceFirst("");
        throw new BadLine(json.currentLocation().getLineNr(), "not valid JSON: " + why);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void read() throws IOException, BadLine {
    JsonToken first = json.nextToken();
    if (first == JsonToken.START_ARRAY) {
      addPairs(false);
    } else if (ETCDCTL.matcher(text).lookingAt()) {
      addOfEtcdctl();
    } else if (first == JsonToken.START_OBJECT) {
      addNested("");
    } else if (first != null) {
      throw new BadLine(line(), "the file is neither an object nor an array");
    }
    if (json.nextToken() != null) {
      throw new BadLine(line(), "more follows after the end of the JSON");
    }
  }

  private void addNested(String path) throws IOException, BadLine {
    if (json.currentToken() == JsonToken.START_OBJECT) {
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String member = entries.below(line(), path, json.currentName());
        json.nextToken();
        addNested(member);
      }
    } else if (json.currentToken() == JsonToken.START_ARRAY) {
      entries.addList(line(), path, '/');
      for (int index = 0; json.nextToken() != JsonToken.END_ARRAY; index++) {
        addNested(entries.below(line(), path, String.valueOf(index)));
      }
    } else {
      entries.add(line(), path, json.getText());
    }
  }

  private void addOfEtcdctl() throws IOException, BadLine {
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      JsonToken value = json.nextToken();
      if (name.equals("kvs") && value == JsonToken.START_ARRAY) {
        addPairs(true);
      } else if (name.equals("more") && value == JsonToken.VALUE_TRUE) {
        entries.lose("etcdctl has printed only some of the keys, because of its --limit");
      }
      json.skipChildren();
    }
  }

  private void addPairs(boolean isOfEtcd) throws IOException, BadLine {
    int firstLine = 0;
    boolean hasValues = false;
    while (json.nextToken() != JsonToken.END_ARRAY) {
      int line = line();
      Map<String, String> fields = fields();
      hasValues |= fields.containsKey("value");
      firstLine = firstLine == 0 ? line : firstLine;
      String key = fields.getOrDefault("key", fields.getOrDefault("name", ""));
      if (isOfEtcd) {
        addOfEtcd(line, key, fields);
      } else if (fields.containsKey("flags")) {
        addOfConsul(line, key, fields);
      } else if (fields.size() == 2
          && PAIR_FIELDS.containsAll(fields.keySet())
          && fields.containsKey("value")) {
        entries.add(line, key, fields.getOrDefault("value", ""));
      } else {
        throw new BadLine(line, "an element must have only \"key\" or \"name\", and \"value\"");
      }
    }
    if (isOfEtcd && firstLine > 0 && !hasValues) {
      throw new BadLine(firstLine, "no key has a value; run etcdctl without --keys-only");
    }
  }

  private void addOfEtcd(int line, String key, Map<String, String> fields) throws BadLine {
    if (!fields.getOrDefault("lease", "0").equals("0")) {
      entries.lose("keys with a lease are left out, since they would never end");
      return;
    }
    entries.add(
        line, Entries.base64(line, key), Entries.base64(line, fields.getOrDefault("value", "")));
  }

  private void addOfConsul(int line, String key, Map<String, String> fields) throws BadLine {
    String encoded = fields.getOrDefault("value", "");
    byte[] value = Entries.base64(line, encoded);
    if (!fields.getOrDefault("session", "").isEmpty()) {
      entries.lose("keys that a session of Consul holds are left out, since they would never end");
    } else if (!key.endsWith("/") || value.length > 0) { // otherwise it only marks a folder
      if (!fields.getOrDefault("flags", "0").equals("0")) {
        entries.lose("Consul's flags are left out");
      }
      entries.add(line, Entries.utf8(line, key), value);
    }
  }

  /** Returns an element's fields by their names in lower case. Nested values stay JSON. */
  private Map<String, String> fields() throws IOException, BadLine {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      throw new BadLine(line(), "an element of the array is not an object with a key and a value");
    }
    Map<String, String> fields = new HashMap<>();
    Set<String> nulls = new HashSet<>();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName().toLowerCase(Locale.ROOT);
      if (json.nextToken() == JsonToken.VALUE_NULL) {
        nulls.add(name);
      }
      if (fields.put(name, valueText()) != null || fields.size() > FIELDS_MAX) {
        throw new BadLine(line(), "an element has a field twice, or too many fields");
      }
    }
    if (fields.containsKey("flags")) { // Consul's API prints null for what is empty
      fields.keySet().removeAll(nulls);
    }
    return fields;
  }

  private String valueText() throws IOException {
    if (!json.currentToken().isStructStart()) {
      return json.getText();
    }
    int from = (int) json.currentTokenLocation().getCharOffset();
    json.skipChildren();
    return text.substring(from, (int) json.currentTokenLocation().getCharOffset() + 1);
  }

  private int line() {
    return json.currentTokenLocation().getLineNr();
  }
}
