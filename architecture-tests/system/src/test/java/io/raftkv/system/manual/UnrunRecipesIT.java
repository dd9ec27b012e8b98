package io.raftkv.system.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the list of recipes that no test runs, and as much of them as needs no machine. */
final class UnrunRecipesIT {
  private static final Path ROOT = Path.of("../..").toAbsolutePath();

  @Test
  void eachRecipeRunsOrIsListed() throws IOException {
    for (Recipe.NotRun line : Recipe.NotRun.all()) {
      assertEquals(
          line.count(), Recipe.of(line.page()).stream().filter(line::names).count(), line + "");
    }
    try (Stream<Path> files = Files.list(Recipe.MANUAL)) {
      for (String page : files.map(file -> file.getFileName().toString()).toList()) {
        // .ci/walk runs the first page; the commands of the second build and test the project.
        if (page.endsWith(".md")
            && !Set.of("getting-started.md", "hacking.md").contains(page)
            && !RecipesIT.RUN.contains(page)
            && !RecipeSite.PAGES.contains(page)) {
          assertEquals(List.of(), Recipe.toRun(page), "run it, or list it in recipes-not-run.txt");
        }
      }
    }
  }

  @Test
  void theShellParsesThemAndTheirFilesAndTargetsExist() throws Exception {
    String makefile = Files.readString(ROOT.resolve("Makefile"));
    for (String recipe : listed()) {
      run("bash", "-n", "-c", recipe);
      for (String target : find("(?m)(?<=^make )\\S+", recipe)) {
        assertTrue(makefile.contains("\n" + target + ":"), target);
      }
      for (String file : find("\\b(deploy|benchmarks)/(?!target)[\\w./-]+|(?<=-pl )\\S+", recipe)) {
        assertTrue(Files.exists(ROOT.resolve(file)), file);
      }
    }
  }

  @Test
  void theirCommandsAndFlagsExist() throws Exception {
    Map<String, String> helps = new HashMap<>();
    String calls = "(?m)(?<=^|^ {1,8}|-- |/bin/)(kvcli|raftkv) [^#;|<>'\n]+";
    for (String call : find(calls, String.join("\n", listed()).replace("\\\n", ""))) {
      int length = call.startsWith("kvcli standby ") ? 3 : 2; // its subcommands have the flags
      List<String> words = new ArrayList<>(List.of(call.split(" ", -1)).subList(0, length));
      String command = String.join(" ", words);
      if (!helps.containsKey(command)) {
        words.set(0, Distribution.FOLDER + "/bin/" + words.getFirst());
        words.add("--help");
        helps.put(command, run(words.toArray(String[]::new)));
      }
      String help = helps.getOrDefault(command, "");
      assertTrue(help.contains(command), call + "\n" + help);
      assertTrue(
          find("--[\\w.-]*\\w", help).containsAll(find("--[\\w.-]*\\w", call)), call + "\n" + help);
    }
    assertTrue(helps.keySet().containsAll(List.of("kvcli put", "raftkv doctor", "raftkv recover")));
  }

  @Test
  void theChartTakesTheirValues() throws Exception {
    Programs.require("helm", "kubernetes-helm");
    for (String recipe : listed()) {
      String values = String.join(",", find("(?<=--set )\\S+", recipe));
      if (!values.isEmpty()) {
        // Without a cluster, the chart must be told what it would otherwise look up or generate.
        String known = "auth.enabled=true,auth.existingSecret=a,networkPolicy.clients=all,";
        run("helm", "template", ROOT + "/deploy/kubernetes/raftkv", "--set", known + values);
      }
    }
  }

  private static List<String> listed() throws IOException {
    List<String> commands = new ArrayList<>();
    for (Recipe.NotRun line : Recipe.NotRun.all()) {
      Recipe.of(line.page()).stream().filter(line::names).forEach(r -> commands.add(r.command()));
    }
    return commands;
  }

  private static List<String> find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(MatchResult::group).toList();
  }

  private static String run(String... command) throws IOException, InterruptedException {
    Map<String, String> variables =
        Map.of(
            "JAVA_HOME", ServerProcess.javaHome().toString(),
            "KVTOOL_OPTS", Distribution.toolFlags());
    try (ServerProcess process = ServerProcess.run(List.of(command), variables)) {
      assertEquals(0, process.exitCode(), List.of(command) + "\n" + process.err());
      return process.out();
    }
  }
}
