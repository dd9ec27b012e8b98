package io.raftkv.client.spring;

import io.raftkv.client.Entry;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RangeQuery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;

/** The properties of one document of an imported prefix, at one moment. */
final class ImportedProperties extends MapPropertySource {
  /** The folder of a document after the first, as {@code kvcli import} writes it. */
  private static final Pattern DOCUMENT =
      Pattern.compile("#([1-9][0-9]{0,8})/(.+)", Pattern.DOTALL);

  /** The folder of a profile's own file, such as {@code application-prod.yml}. */
  private static final Pattern PROFILE = Pattern.compile("@([^/]+)/(.+)", Pattern.DOTALL);

  private static final Pattern BRACKETS_OR_SLASH =
      Pattern.compile("(\\[[^\\[\\]]*+\\])|/([0-9]++)(?=/|$)|/(?=\\[)|(/)");
  private static final String EMPTY_MAP = "/{}";
  private static final String CONDITIONS = "spring.config.activate";

  private final PrefixImport.Prefix prefix;

  /** The same properties with a dot for each slash. Programs may look them up by these names. */
  private final Map<String, Object> dotted = new HashMap<>();

  ImportedProperties(String name, PrefixImport.Prefix prefix) {
    super(name, new LinkedHashMap<>());
    this.prefix = prefix;
  }

  /**
   * Reads the documents of a prefix in their order, and then those of the active profiles. The
   * first one has no condition, and may have no properties. So it stays in the environment whatever
   * the keys are.
   *
   * @throws IllegalStateException if two keys give one property different values
   */
  static List<ImportedProperties> read(PrefixImport.Prefix prefix, RaftKvClient client) {
    Map<String, SortedMap<Integer, ImportedProperties>> byProfile = new LinkedHashMap<>();
    SortedMap<Integer, ImportedProperties> documents = new TreeMap<>();
    byProfile.put("", documents);
    prefix.profiles().forEach(profile -> byProfile.put("@" + profile, new TreeMap<>()));
    Map<String, Entry> entriesByName = new HashMap<>();
    for (Entry entry : client.stream(RangeQuery.prefix(prefix.text())).toList()) {
      String whole = entry.key().utf8().substring(prefix.text().length());
      Matcher ofProfile = PROFILE.matcher(whole);
      String profile = ofProfile.matches() ? "@" + ofProfile.group(1) : "";
      String key = profile.isEmpty() ? whole : ofProfile.group(2);
      SortedMap<Integer, ImportedProperties> ofFile = byProfile.get(profile);
      if (ofFile == null) {
        continue;
      }
      Matcher folder = DOCUMENT.matcher(key);
      int number = folder.matches() ? Integer.parseInt(folder.group(1)) : 0;
      String rest = number == 0 ? key : folder.group(2);
      ofFile
          .computeIfAbsent(
              number, unused -> new ImportedProperties(prefix.sourceName(number) + profile, prefix))
          .add(rest, entry.utf8());
      Entry other = entriesByName.put(profile + "/" + number + " " + nameOf(rest), entry);
      if (other != null && !other.value().equals(entry.value())) {
        throw new IllegalStateException(
            "the keys "
                + other.key().utf8()
                + " and "
                + entry.key().utf8()
                + " are one property, but have different values; delete one of them");
      }
    }
    ImportedProperties first = documents.get(0);
    if (first != null && first.hasCondition()) {
      ImportedProperties renamed = new ImportedProperties(prefix.sourceName(0) + "#0", prefix);
      renamed.source.putAll(first.source);
      renamed.dotted.putAll(first.dotted);
      documents.put(0, renamed);
    }
    if (first == null || first.hasCondition()) {
      documents.put(-1, new ImportedProperties(prefix.sourceName(0), prefix));
    }
    return byProfile.values().stream().flatMap(each -> each.values().stream()).toList();
  }

  private void add(String key, String value) {
    if (key.endsWith(EMPTY_MAP)) {
      if (keepsEmptyMaps()) {
        add(key.substring(0, key.length() - EMPTY_MAP.length()), "");
      }
      return;
    }
    dotted.put(key.replace('/', '.'), value);
    String name = nameOf(key);
    if (!name.endsWith("[]")) {
      source.put(name, value);
      return;
    }
    String[] elements = value.split(",", -1);
    for (int i = 0; i < elements.length; i++) {
      source.put(name.substring(0, name.length() - 1) + i + "]", elements[i].stripLeading());
    }
  }

  /**
   * Returns whether this Spring gives {@code map: {}} a property. Older ones could not bind that.
   */
  private static boolean keepsEmptyMaps() {
    try {
      Resource file = new ByteArrayResource("map: {}".getBytes(StandardCharsets.UTF_8));
      return new YamlPropertySourceLoader()
          .load("probe", file).stream().anyMatch(each -> each.containsProperty("map"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the name that Spring's loader of YAML gives to the same nesting. */
  private static String nameOf(String key) {
    return BRACKETS_OR_SLASH
        .matcher(key)
        .replaceAll(
            part ->
                part.group(1) != null
                    ? "$1"
                    : part.group(2) != null ? "[$2]" : part.group(3) != null ? "." : "");
  }

  @Override
  public @Nullable Object getProperty(String name) {
    Object value = super.getProperty(name);
    return value == null ? dotted.get(name) : value;
  }

  PrefixImport.Prefix prefix() {
    return prefix;
  }

  private boolean hasCondition() {
    return source.keySet().stream().anyMatch(name -> name.startsWith(CONDITIONS));
  }

  /** Returns whether the document's conditions hold. At the start, Spring decides that itself. */
  boolean isActive(Environment environment) {
    if (!hasCondition()) {
      return true;
    }
    Binder binder = new Binder(ConfigurationPropertySources.from(List.<PropertySource<?>>of(this)));
    String[] profiles =
        binder.bind(CONDITIONS + ".on-profile", String[].class).orElse(new String[0]);
    CloudPlatform platform =
        binder.bind(CONDITIONS + ".on-cloud-platform", CloudPlatform.class).orElse(null);
    CloudPlatform present = CloudPlatform.getActive(environment);
    return (profiles.length == 0 || environment.acceptsProfiles(Profiles.of(profiles)))
        && (platform == null || platform == (present == null ? CloudPlatform.NONE : present));
  }
}
