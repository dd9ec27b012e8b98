import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/**
 * Writes a distribution's {@code NOTICE}, and a file in {@code licenses} for each library. Fails if
 * a library has a licence that nobody has reviewed, or no text for it.
 *
 * <p>A library's POM names its licences, and its jar may have the texts. The kept folder adds what
 * the jars lack: {@code NAME.txt} is a licence text and {@code NAME.notice} a part of the {@code
 * NOTICE}, where the name is that of a Maven group or artifact.
 *
 * <p>Usage: {@code java Licenses.java KEPT_FOLDER MAVEN_REPOSITORY CLASS_PATH DISTRIBUTION}
 */
final class Licenses {
  private static final String APACHE = "Apache-2.0";

  /** The reviewed licences: patterns for their names in POMs, and their SPDX identifiers. */
  private static final Map<String, String> REVIEWED =
      Map.of(
          "(The )?Apache.* 2(\\.0| License)|Apache-2\\.0", APACHE,
          "(The )?MIT( [Ll]icense)?( \\(MIT\\))?|Bouncy Castle Licence", "MIT",
          "MIT-0", "MIT-0",
          "BSD-2-Clause", "BSD-2-Clause",
          "BSD-3-Clause|The BSD License", "BSD-3-Clause",
          "Public Domain, per Creative Commons CC0", "CC0-1.0");

  /** The jars that contain a copy of Protocol Buffers, which their POMs do not say. */
  private static final List<String> WITH_PROTOBUF = List.of("raftkv-ratis");

  private static final Pattern OWN_JAR = Pattern.compile("(raftkv-[a-z-]+)-\\d.*");
  private static final Pattern LICENSE_FILE =
      Pattern.compile("(?i)(META-INF/(licenses?/)?)?[^/]*(LICEN[CS]E|COPYING)[^/]*");
  private static final Pattern NOTICE_FILE =
      Pattern.compile("(?i)(META-INF/)?[^/]*NOTICE(\\.txt|\\.md)?");
  private static final String RULE = "\n\n" + "-".repeat(80) + "\n";

  private record Library(Path jar, String group, String artifact, List<String> licenses) {
    String name() {
      return jar.getFileName().toString();
    }
  }

  private final Path kept;
  private final Path repository;
  private final Path distribution;
  private final List<String> problems = new ArrayList<>();
  private final StringBuilder index = new StringBuilder();

  /** The text of each notice, and the jars to which it applies. */
  private final Map<String, List<String>> notices = new LinkedHashMap<>();

  private Licenses(Path kept, Path repository, Path distribution) {
    this.kept = kept;
    this.repository = repository;
    this.distribution = distribution;
  }

  public static void main(String[] arguments) throws IOException {
    Licenses licenses =
        new Licenses(Path.of(arguments[0]), Path.of(arguments[1]), Path.of(arguments[3]));
    licenses.write(licenses.shippedJars(arguments[2]));
    if (!licenses.problems.isEmpty()) {
      licenses.problems.forEach(System.err::println);
      System.exit(1);
    }
  }

  /**
   * Returns the jars of {@code lib}. A library's path is that in the repository, beside its POM.
   */
  private List<Path> shippedJars(String classPath) throws IOException {
    Map<Path, Path> originals = new HashMap<>();
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      originals.put(Path.of(entry).getFileName(), Path.of(entry));
    }
    try (Stream<Path> files = Files.list(distribution.resolve("lib"))) {
      return files
          .filter(file -> file.toString().endsWith(".jar"))
          .sorted()
          .map(jar -> originals.getOrDefault(jar.getFileName(), jar))
          .toList();
    }
  }

  private void write(List<Path> jars) throws IOException {
    Files.createDirectories(distribution.resolve("licenses"));
    for (Path jar : jars) {
      Library library = describe(jar);
      collectNotices(library);
      if (!library.licenses().isEmpty()) {
        writeLicenses(library);
      }
    }
    StringBuilder notice = new StringBuilder(Files.readString(kept.resolve("header")).strip());
    notice.append(RULE).append("Libraries and their licences\n").append(index);
    notices.forEach(
        (text, names) ->
            notice.append(RULE).append(String.join("\n", names)).append("\n\n").append(text));
    Files.writeString(distribution.resolve("NOTICE"), notice + "\n");
  }

  /** Describes a jar. RaftKV's own jars get no licence, except the one that contains Ratis. */
  private Library describe(Path jar) throws IOException {
    String name = jar.getFileName().toString();
    var own = OWN_JAR.matcher(name);
    if (own.matches()) {
      boolean ratis = own.group(1).equals("raftkv-ratis");
      return new Library(jar, "io.raftkv", own.group(1), ratis ? List.of(APACHE) : List.of());
    }
    if (jar.startsWith(distribution.resolve("lib"))) {
      problems.add(name + " is in lib, but is no dependency; run mvn clean");
      return new Library(jar, "", "", List.of());
    }
    Path version = jar.getParent();
    String artifact = version.getParent().getFileName().toString();
    Node project = readPom(version.resolve(artifact + "-" + version.getFileName() + ".pom"));
    String group =
        Stream.concat(texts(project, "groupId"), texts(project, "parent/groupId"))
            .findFirst()
            .orElseThrow();
    List<String> declared = declaredLicenses(project);
    if (declared.isEmpty()) {
      problems.add(name + " declares no licence; use another library");
    }
    List<String> licenses = new ArrayList<>();
    for (String license : declared) {
      REVIEWED.keySet().stream()
          .filter(license::matches)
          .findAny()
          .ifPresentOrElse(
              pattern -> licenses.add(REVIEWED.get(pattern)),
              () ->
                  problems.add(
                      name
                          + " has the unknown licence '"
                          + license
                          + "'; review it, and add it to Licenses.java"));
    }
    return new Library(jar, group, artifact, licenses);
  }

  private List<String> declaredLicenses(Node project) throws IOException {
    List<String> names = texts(project, "licenses/license/name").toList();
    List<String> parent =
        Stream.of("groupId", "artifactId", "version")
            .flatMap(part -> texts(project, "parent/" + part))
            .toList();
    if (!names.isEmpty() || parent.isEmpty()) {
      return names;
    }
    Path folder = Path.of(parent.get(0).replace('.', '/'), parent.get(1), parent.get(2));
    return declaredLicenses(
        readPom(repository.resolve(folder).resolve(parent.get(1) + "-" + parent.get(2) + ".pom")));
  }

  private void collectNotices(Library library) throws IOException {
    List<String> texts = keptTexts(library, ".notice");
    texts.addAll(filesOf(library, NOTICE_FILE).values());
    for (String text : texts) {
      notices.computeIfAbsent(text, _ -> new ArrayList<>()).add(library.name());
    }
  }

  private void writeLicenses(Library library) throws IOException {
    List<String> texts = keptTexts(library, ".txt");
    filesOf(library, LICENSE_FILE).forEach((file, text) -> texts.add(file + "\n\n" + text));
    // Unlike Apache's licence, the others begin with the owner's copyright, so no standard text
    // fits.
    if (!library.licenses().equals(List.of(APACHE))
        && !String.join("", texts).contains("Copyright")) {
      problems.add(
          "%s has no licence text with a copyright; keep it as %s"
              .formatted(library.name(), kept.resolve(library.group() + ".txt")));
    }
    if (library.licenses().contains(APACHE)
        && !String.join("", texts).contains("TERMS AND CONDITIONS FOR USE")) {
      texts.addFirst(readKept(APACHE + ".txt"));
    }
    String licenses = String.join(", ", library.licenses());
    if (WITH_PROTOBUF.contains(library.artifact())) {
      licenses += ", BSD-3-Clause";
      texts.add("Protocol Buffers\n\n" + readKept("com.google.protobuf.txt"));
    }
    index.append("\n  %-64s %s".formatted(library.name(), licenses));
    Files.writeString(
        distribution.resolve("licenses").resolve(library.name().replaceFirst("jar$", "txt")),
        library.name() + ": " + licenses + RULE + String.join(RULE, texts) + "\n");
  }

  private List<String> keptTexts(Library library, String ending) throws IOException {
    List<String> texts = new ArrayList<>();
    for (String name : Stream.of(library.group(), library.artifact()).distinct().toList()) {
      if (Files.exists(kept.resolve(name + ending))) {
        texts.add(readKept(name + ending));
      }
    }
    return texts;
  }

  private String readKept(String file) throws IOException {
    return Files.readString(kept.resolve(file)).stripTrailing();
  }

  /** Returns the texts of the jar's files whose names match, by name. */
  private static Map<String, String> filesOf(Library library, Pattern names) throws IOException {
    Map<String, String> texts = new TreeMap<>();
    try (ZipFile jar = new ZipFile(library.jar().toFile())) {
      for (ZipEntry entry : jar.stream().filter(e -> !e.getName().endsWith(".class")).toList()) {
        if (names.matcher(entry.getName()).matches()) {
          String text = new String(jar.getInputStream(entry).readAllBytes(), UTF_8);
          texts.put(entry.getName(), text.replace("\r", "").stripTrailing());
        }
      }
    }
    return texts;
  }

  private static Node readPom(Path file) throws IOException {
    try {
      return DocumentBuilderFactory.newDefaultInstance()
          .newDocumentBuilder()
          .parse(file.toFile())
          .getDocumentElement();
    } catch (ParserConfigurationException | SAXException e) {
      throw new IOException("cannot read " + file, e);
    }
  }

  /** Returns the texts of the elements at a path below a node, such as {@code parent/version}. */
  private static Stream<String> texts(Node node, String path) {
    Stream<Node> nodes = Stream.of(node);
    for (String name : path.split("/")) {
      nodes =
          nodes
              .flatMap(n -> Stream.iterate(n.getFirstChild(), c -> c != null, Node::getNextSibling))
              .filter(child -> child.getNodeName().equals(name));
    }
    return nodes.map(element -> element.getTextContent().strip());
  }
}
