package io.raftkv.architecture;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks the links, line lengths and class names in the Markdown documents. */
final class DocumentsTest {
  private static final int LINE_CHARS_MAX = 120;
  private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:)([^)#]*)(?:#([^)]*))?\\)");
  private static final Pattern PAGE = Pattern.compile("\\b(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");
  private static final Pattern CLASS_NAME = Pattern.compile("`([A-Z][a-z]+(?:[A-Z][a-z]+)+)`");
  private static final Pattern DECLARATION =
      Pattern.compile("\\b(?:class|record|interface|enum) ([A-Z]\\w+)");

  private static final Path DIST_README = House.ROOT.resolve("bootstrap/src/dist/README.md");

  /** Classes of other projects that the documents for developers name. */
  private static final Set<String> FOREIGN =
      Set.of("ErrorInfo", "EtcdServer", "InternalRaftRequest", "ReadAll");

  private final List<String> findings = new ArrayList<>();

  /**
   * Checks links to files and headings. Links to the web can fail at any time, so they are skipped.
   */
  @Test
  void linksLeadToFilesAndHeadings() throws IOException {
    int links = 0;
    for (Path document : documents()) {
      Matcher matcher = LINK.matcher(Files.readString(document));
      for (; matcher.find(); links++) {
        String file = matcher.group(1);
        if (file.isEmpty()) {
          checkLink(document, document, matcher.group(2));
        } else if (!document.equals(DIST_README)) {
          checkLink(document, document.resolveSibling(file), matcher.group(2));
        } else if (file.startsWith("docs/")) { // DistIT checks the files that the build adds
          checkLink(document, House.ROOT.resolve(file), matcher.group(2));
        }
      }
    }
    assertTrue(links > 100, "only " + links + " links were found");
    assertTrue(findings.isEmpty(), String.join("\n", findings));
  }

  /** Checks the pages that messages, comments, alerts and deployment files refer to. */
  @Test
  void pagesThatOtherFilesNameExist() throws IOException {
    int pages = 0;
    for (Path file : House.files()) {
      if (!file.toString().endsWith(".md")) {
        // This charset also decodes binary files.
        Matcher matcher = PAGE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        for (; matcher.find(); pages++) {
          checkLink(file, House.ROOT.resolve(matcher.group(1)), matcher.group(2));
        }
      }
    }
    assertTrue(pages > 100, "only " + pages + " references were found");
    assertTrue(findings.isEmpty(), String.join("\n", findings));
  }

  /** Checks text and code. Rows of tables cannot be broken, and generated parts are not checked. */
  @Test
  void linesFitOnAScreen() throws IOException {
    for (Path document : documents()) {
      List<String> lines = Files.readAllLines(document);
      boolean generated = false;
      for (int i = 0; i < lines.size(); i++) {
        String line = lines.get(i);
        generated = line.startsWith("<!--") ? line.contains("generated") : generated;
        if (line.length() > LINE_CHARS_MAX && !line.strip().startsWith("|") && !generated) {
          findings.add(document + ":" + (i + 1) + ": " + line.length() + " characters");
        }
      }
    }
    assertTrue(findings.isEmpty(), String.join("\n", findings));
  }

  /** Checks the documents for developers, which guide a reader through the code. */
  @Test
  void namedClassesExist() throws IOException {
    Set<String> declared = new HashSet<>(FOREIGN);
    for (Path source : House.sources()) {
      Matcher matcher = DECLARATION.matcher(Files.readString(source));
      while (matcher.find()) {
        declared.add(matcher.group(1));
      }
    }
    int names = 0;
    for (Path document : documents()) {
      String name = House.ROOT.relativize(document).toString();
      if (name.matches("docs/(architecture|hacking|storage)\\.md|docs/adr/.*")) {
        Matcher matcher = CLASS_NAME.matcher(Files.readString(document));
        for (; matcher.find(); names++) {
          if (!declared.contains(matcher.group(1))) {
            findings.add(name + ": there is no class " + matcher.group(1));
          }
        }
      }
    }
    assertTrue(names > 100, "only " + names + " names were found");
    assertTrue(findings.isEmpty(), String.join("\n", findings));
  }

  private void checkLink(Path source, Path target, @Nullable String heading) throws IOException {
    if (!Files.exists(target)) {
      findings.add(source + ": the link to " + target + " leads nowhere");
    } else if (heading != null && !anchors(target).contains(heading)) {
      findings.add(source + ": " + target + " has no heading #" + heading);
    }
  }

  private static List<Path> documents() throws IOException {
    List<Path> documents = new ArrayList<>(List.of(DIST_README));
    try (Stream<Path> top = Files.list(House.ROOT);
        Stream<Path> manual = Files.walk(House.ROOT.resolve("docs"))) {
      Stream.concat(top, manual)
          .filter(file -> file.toString().endsWith(".md"))
          .forEach(documents::add);
    }
    return documents;
  }

  /** Returns the anchors of a document's headings, as GitHub and most others create them. */
  private static Set<String> anchors(Path document) throws IOException {
    Set<String> anchors = new HashSet<>();
    boolean code = false;
    for (String line : Files.readAllLines(document)) {
      if (line.startsWith("```")) {
        code = !code;
      } else if (!code && line.matches("#{1,6} .*")) {
        String name =
            line.replaceFirst("#+ +", "")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                .replace(' ', '-');
        String anchor = name;
        for (int again = 1; !anchors.add(anchor); again++) {
          anchor = name + "-" + again;
        }
      }
    }
    return anchors;
  }
}
