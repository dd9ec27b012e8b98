package io.raftkv.system.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.monitoring.MonitoringFiles.Rule;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks the recording rules and alerts with Prometheus's own tools, and checks that each alert has
 * a test and a runbook entry.
 */
final class AlertRulesTest {
  private static final Pattern TESTED = Pattern.compile("alertname=\"(\\w+)\"");
  private static final Pattern SECTION = Pattern.compile("(?m)^## (\\w+)$");

  private static Set<String> alerts() throws IOException {
    Set<String> names = new TreeSet<>();
    MonitoringFiles.rules().stream().map(Rule::alert).filter(s -> !s.isEmpty()).forEach(names::add);
    assertTrue(names.size() >= 15, names::toString);
    return names;
  }

  @Test
  void prometheusAcceptsTheFiles() throws IOException {
    PrometheusTools.promtool(List.of("check", "rules"), MonitoringFiles.ruleFiles());
    PrometheusTools.promtool(
        List.of("check", "config"), List.of(MonitoringFiles.FOLDER.resolve("prometheus.yml")));
  }

  @Test
  void alertsPassTheirTests() throws IOException {
    PrometheusTools.promtool(List.of("test", "rules"), MonitoringFiles.ruleTests());
  }

  /** Checks that each alert has a test in which it fires, and one in which it stays silent. */
  @Test
  void eachAlertHasBothTests() throws IOException {
    Set<String> firing = new TreeSet<>();
    Set<String> silent = new TreeSet<>();
    for (var file : MonitoringFiles.ruleTests()) {
      for (Tree test : Tree.read(file).at("tests").elements()) {
        for (Tree check : test.at("promql_expr_test").elements()) {
          Matcher alert = TESTED.matcher(check.at("expr").text());
          if (alert.find()) {
            assertTrue(test.at("name").text().startsWith(alert.group(1)), test.at("name")::text);
            (check.at("exp_samples").elements().isEmpty() ? silent : firing).add(alert.group(1));
          }
        }
      }
    }
    assertEquals(alerts(), firing);
    assertEquals(alerts(), silent);
  }

  @Test
  void eachAlertLinksToItsRunbookEntry() throws IOException {
    String runbook = Files.readString(MonitoringFiles.ROOT.resolve("docs/runbook.md"));
    Set<String> sections = new TreeSet<>();
    SECTION.matcher(runbook).results().forEach(section -> sections.add(section.group(1)));
    assertEquals(alerts(), sections, "the runbook has a section for each alert, and for no other");
    for (Rule rule : MonitoringFiles.rules()) {
      if (!rule.alert().isEmpty()) {
        String severity = rule.tree().at("labels").at("severity").text();
        assertTrue(List.of("critical", "warning").contains(severity), rule.alert());
        Tree annotations = rule.tree().at("annotations");
        assertEquals(
            Set.of("description", "runbook_url", "summary"), annotations.names(), rule.alert());
        assertEquals(
            "docs/runbook.md#" + rule.alert().toLowerCase(Locale.ROOT),
            annotations.at("runbook_url").text());
      }
    }
  }

  @Test
  void rulesReadOnlySeriesThatExist() throws IOException {
    SeriesTable table = SeriesTable.read();
    List<Rule> rules = MonitoringFiles.rules();
    List<String> recorded = rules.stream().map(Rule::record).toList();
    List<String> unknown = new ArrayList<>();
    for (Rule rule : rules) {
      for (String series : MonitoringFiles.series(rule.expression())) {
        if (!recorded.contains(series) && !table.has(series)) {
          unknown.add(rule.alert() + rule.record() + " reads " + series);
        }
      }
    }
    assertTrue(unknown.isEmpty(), unknown::toString);
  }
}
