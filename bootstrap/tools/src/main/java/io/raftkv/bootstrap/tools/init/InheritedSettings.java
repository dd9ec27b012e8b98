package io.raftkv.bootstrap.tools.init;

import io.raftkv.bootstrap.config.SharedSettings;
import io.raftkv.bootstrap.http.MemberSettingsQuery;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;

/**
 * The settings that a new node takes from the running members, since operators add some after
 * {@code raftkv init}.
 *
 * @param texts the values by the names of their settings
 * @param notes what the operator must still do or check
 */
record InheritedSettings(Map<String, String> texts, List<String> notes) {
  static final InheritedSettings NONE = new InheritedSettings(Map.of(), List.of());

  /** The settings that come from the folder of the secrets. */
  private static final Set<String> OF_INIT = Set.of("auth.jwt_secret", "raft.cluster_token");

  /** Asks all known nodes at once, and takes the first answer. */
  static InheritedSettings ask(List<NodeSpec> nodes, SSLSocketFactory tls, String adminKey) {
    return nodes.stream()
        .map(node -> MemberSettingsQuery.send(URI.create("https://" + node.http()), tls, adminKey))
        .toList()
        .stream()
        .map(reply -> reply.exceptionally(_ -> Map.of()).join())
        .filter(members -> !members.isEmpty())
        .findFirst()
        .map(InheritedSettings::of)
        .orElse(
            new InheritedSettings(
                Map.of(),
                List.of(
                    "No member has told its settings: none answers, or the admin key in the folder secrets"
                        + " is no longer valid, as at a standby. Add the settings that you have given the others,"
                        + " such as backup.to and those of standby; raftkv doctor compares them")));
  }

  /** Takes the settings that most of these members have. */
  static InheritedSettings of(Map<String, Map<String, String>> members) {
    Map<String, String> texts = new LinkedHashMap<>();
    List<String> notes = new ArrayList<>();
    SharedSettings.ofMost(members)
        .forEach(
            (name, text) -> {
              // A file would take a dollar sign for a variable.
              if (!text.startsWith(SharedSettings.HIDDEN) && text.matches("[^$\\p{Cntrl}]*")) {
                texts.put(name, text);
              } else if (!OF_INIT.contains(name)) {
                notes.add(
                    "Add " + name + " yourself: the members have it, but do not tell its value");
              }
            });
    texts.keySet().removeAll(Set.of("auth.enabled", "tls.enabled"));
    if (!texts.isEmpty()) {
      notes.addFirst(
          "Taken from the members: "
              + String.join(", ", texts.keySet())
              + ". The new machine needs the files, folders and credentials that these name");
    }
    if (texts.getOrDefault("standby.peer", "").contains("https:")) {
      notes.add(
          "Add standby.ca_file, standby.cert_file and standby.key_file yourself if the members have"
              + " them: without them, this node may not reach the other site");
    }
    notes.add(
        "auth.jwt_secret and raft.cluster_token come from the folder secrets. If you have replaced"
            + " them on the members, replace them in the new file too");
    SharedSettings.differences(members)
        .forEach(difference -> notes.add("The members differ: " + difference.text()));
    return new InheritedSettings(texts, notes);
  }

  /** Returns these settings for a node whose link to the other site comes from the secrets. */
  InheritedSettings withLinkFromSecrets() {
    return new InheritedSettings(
        texts,
        Stream.concat(
                notes.stream()
                    .filter(note -> !note.matches("Add standby\\.(token|ca_file).*"))
                    .map(note -> note.replace(" and those of standby", "")),
                Stream.of("Add the new node's URL to standby.peer at the other site"))
            .toList());
  }

  /** Adds the settings to a file of YAML, each in its section and in place of its old line. */
  String addTo(String yaml) {
    StringBuilder file = new StringBuilder(yaml);
    texts.forEach(
        (name, text) -> {
          String heading = "\n" + name.substring(0, name.indexOf('.')) + ":\n";
          if (file.indexOf(heading) < 0) {
            file.append(heading.substring(1));
          }
          String key = name.substring(name.indexOf('.') + 1);
          String line = "  " + key + ": '" + text.replace("'", "''") + "'\n";
          int start = file.indexOf(heading) + heading.length();
          Matcher old =
              Pattern.compile("(?:  .*\n)*?(  " + key + ":.*\n)")
                  .matcher(file)
                  .region(start, file.length());
          if (old.lookingAt()) {
            file.delete(old.start(1), old.end(1));
          }
          file.insert(start, line);
        });
    return file.toString();
  }
}
