package io.raftkv.system.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkv.application.api.admin.AlarmCode;
import io.raftkv.bootstrap.config.Setting;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.client.cli.KvCli;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.system.harness.ToolRun;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import picocli.CommandLine;

/**
 * Checks that what the messages of the server, its tools, clients, console and alerts name exists.
 */
final class MessagesTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Pattern SOURCE =
      Pattern.compile(
          "(?!.*/(testkit|benchmarks)/)"
              + "(adapters|application|bootstrap).*/src/main/.*\\.(java|js)"
              + "|deploy/monitoring/rules/.*");
  private static final List<String> MESSAGES = new ArrayList<>();
  private static final List<String> OF_KVCLI = new ArrayList<>();
  private static final CommandLine KVCLI =
      new KvCli(
              new CliContext(
                  InputStream.nullInputStream(),
                  System.out,
                  System.err,
                  _ -> null,
                  Map.of(),
                  () -> false))
          .commands();

  @BeforeAll
  static void readMessages() {
    read(ROOT, MESSAGES);
    read(ROOT.resolve("bootstrap/kvcli"), OF_KVCLI);
  }

  private static void read(Path path, List<String> messages) {
    try {
      if (SOURCE.matcher(ROOT.relativize(path).toString()).matches()) {
        String code = Files.readString(path).replaceAll("(?m)^ *(/\\*|\\*|//).*|\"\\s+\\+ \"", "");
        Pattern.compile(path.toString().endsWith(".js") ? "'.*?'|`.*?`" : "\".*?(?<!\\\\)\"")
            .matcher(code)
            .results()
            .map(MatchResult::group)
            .map(text -> text.replaceAll("\\$\\{.*?}", ""))
            .filter(text -> text.contains(" "))
            .forEach(messages::add);
      } else if (Files.isDirectory(path) && !path.endsWith("target") && !path.endsWith(".git")) {
        try (Stream<Path> children = Files.list(path)) {
          children.forEach(child -> read(child, messages));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void assertAllExist(String regex, Predicate<String> exists) {
    assertAllExist(MESSAGES, regex, exists);
  }

  private static void assertAllExist(
      List<String> messages, String regex, Predicate<String> exists) {
    Pattern pattern = Pattern.compile(regex);
    List<String> named =
        messages.stream()
            .flatMap(text -> pattern.matcher(text).results())
            .map(MatchResult::group)
            .distinct()
            .toList();
    assertFalse(named.isEmpty(), regex);
    assertEquals(List.of(), named.stream().filter(exists.negate()).toList());
  }

  @Test
  void settingsExist() {
    Set<String> names = Settings.all().stream().map(Setting::name).collect(Collectors.toSet());
    String sections =
        names.stream()
            .map(name -> name.split("\\.", 2)[0])
            .distinct()
            .collect(Collectors.joining("|"));
    assertAllExist(
        "(?<![\\w./])(" + sections + ")\\.(?!rkv)[a-z0-9_-]+(\\.[a-z_-]+)?",
        name -> names.contains(name.replace('-', '_')));
  }

  /** A node cannot know that it is the wrong one, so its advice must be possible to take back. */
  @Test
  void noMessageAdvisesDestroyingData() {
    Pattern destructive =
        Pattern.compile(
            "\\bwipe\\b|(, |; |or )empty (its|the|their) |with empty (folder|director)|(delete|remove) (its|the|their) (folder|director|data|disk)");
    assertEquals(List.of(), MESSAGES.stream().filter(destructive.asPredicate()).toList());
  }

  @Test
  void routesExist() throws IOException {
    JsonNode paths =
        new ObjectMapper()
            .readTree(
                ROOT.resolve(
                        "adapters-http/src/main/resources/io/raftkv/adapters/http/routes/openapi.json")
                    .toFile())
            .path("paths");
    assertAllExist(
        "(GET|PUT|POST|DELETE) /[a-z/{}-]*",
        route -> {
          String[] parts = route.toLowerCase(Locale.ROOT).split(" ", 2);
          return paths.path(parts[1]).has(parts[0]);
        });
  }

  @Test
  void commandsOfKvcliExistWithTheirOptions() {

    assertAllExist(
        "(?<=kvcli )(?!(and|dies|end|is|more|reads|without)\\b)[a-z]+( (?!for )[a-z][a-z-]+)?( [A-Z]+| --[a-z0-9-]+)*",
        line -> {
          CommandLine command = KVCLI;
          for (String word : line.split(" ", -1)) {
            if (word.startsWith("--")) {
              if (command.getCommandSpec().findOption(word) == null) {
                return false;
              }
            } else if (!command.getSubcommands().isEmpty()) {
              command = command.getSubcommands().get(word);
              if (command == null) {
                return false;
              }
            }
          }
          return true;
        });
  }

  @Test
  void optionsInTheMessagesOfKvcliExist() {
    Set<String> ofOtherPrograms =
        Set.of("--data-dir", "--auto-compaction-retention", "--max-request-bytes");
    assertAllExist(
        OF_KVCLI,
        "--[a-z0-9-]++(?!…|\\.[a-z])",
        option -> ofOtherPrograms.contains(option) || hasOption(KVCLI, option));
  }

  private static boolean hasOption(CommandLine command, String option) {
    return command.getCommandSpec().findOption(option) != null
        || command.getSubcommands().values().stream().anyMatch(sub -> hasOption(sub, option));
  }

  @Test
  void offlineToolsExistWithTheirOptions() {
    assertAllExist(
        "(?<= raftkv )[a-z][a-z-]*( [A-Z]+| --[a-z0-9-]+)*",
        line -> {
          List<String> words = List.of(line.split(" ", -1));
          String help = ToolRun.of(words.getFirst(), "--help").out();
          return help.contains("Usage: raftkv " + words.getFirst())
              && words.stream().filter(word -> word.startsWith("--")).allMatch(help::contains);
        });
  }

  /** A new alarm does not compile here until it names the test that follows its advice. */
  @Test
  void theAdviceOfEachAlarmIsFollowed() {
    for (AlarmCode code : AlarmCode.values()) {
      String test =
          switch (code) {
            case STORE_FULL, STORE_ALMOST_FULL ->
                "process.AdviceIT#aStoreThatFillsItsHeapNeedsALargerOneOrFewerKeys";
            case DISK_FULL, DISK_ALMOST_FULL ->
                "process.DiskFullIT#writesAreRefusedUntilTheDiskHasSpaceAndNothingIsLost";
            case NO_LEADER ->
                "cluster.FailoverIT#withoutAQuorumRequestsFailInTimeAndStaleReadsWork";
            case MEMBER_SILENT, JWT_SECRET_DIFFERS ->
                "process.AdviceIT#aMemberIsStartedWithTheCommonSecretOrRemoved";
            case STATE_DIFFERS -> "raft.RatisWorkaroundsTest#nodeWithADivergedStateStopsServing";
            case WRITES_LOST ->
                "raft.RolledBackMemberTest#theFormerLeaderKeepsTheLostWritesAndGoesOn";
            case CLOCK_WRONG -> "raft.WrongClockTest#leaderWithAWrongClockUsesTheTimeOfTheOthers";
            case CERTIFICATE_EXPIRING, CERTIFICATE_EXPIRED, MASTER_KEY_UNUSABLE ->
                "process.AdviceIT#aCertificateAndAMasterKeyAreRepairedWithoutARestart";
            case NODE_SLOW ->
                "cluster.SickNodesIT#aSlowLeaderHandsOverAndItsAlarmEndsAfterTheRepair";
            case LOG_STALLED ->
                "cluster.SickNodesIT#aLeaderWhoseLogFailsIsReplacedBeforeAnyTimeoutCouldEnd";
            case LOG_BLOCKED -> "cluster.SickNodesIT#aServerWhoseLogNobodyReadsServesAndStops";
            case DISK_STALLED -> "cluster.HungDiskIT#anotherNodeLeadsUntilTheDiskWorksAgain";
            case CUT_OFF -> "cluster.SickNodesIT#aNodeThatTakesNoCallsBlamesItsOwnNetwork";
            case SETTINGS_DIFFER, BACKUP_STALLED ->
                "cluster.SilentFaultsIT#aMemberWithoutTheBackupIsNamedUntilItHasTheSettings";
            case STANDBY_STALLED -> "backup.StandbyIT#aStandbyWithoutItsPrimaryRaisesAnAlarm";
            case CLOCKS_DISAGREE -> "cluster.SilentFaultsIT#twoClocksDisagreeUntilTheWrongOneIsSet";
            case GROUP_STALLED -> "cluster.SilentFaultsIT#aShardWithoutAQuorumIsNamed";
            case VOTE_WITHHELD -> "cluster.SilentFaultsIT#aMovedMemberVotesOnceTheMoveIsConfirmed";
            case MEMBER_DUPLICATED, NOT_SERVING ->
                "operations.OversightsIT#nothingFailsInSilenceAndEachAlarmEnds";
            case MEMBERS_DIFFER ->
                "process.AdviceIT#aLoneNodeWithALongerListServesOnceTheOthersHaveStarted";
            case CONNECTIONS_FULL -> "process.AdviceIT#aFullPortNeedsAHigherLimit";
          };
      List<String> parts = List.of(test.split("#", 2));
      assertTrue(
          Stream.of(
                  DiscoverySelectors.selectClass("io.raftkv.system." + parts.getFirst())
                      .getJavaClass()
                      .getDeclaredMethods())
              .filter(method -> method.getName().equals(parts.getLast()))
              .anyMatch(method -> method.isAnnotationPresent(Test.class)),
          test);
    }
  }
}
