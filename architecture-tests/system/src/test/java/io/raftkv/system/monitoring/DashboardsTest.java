package io.raftkv.system.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.monitoring.MonitoringFiles.Query;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the dashboards as far as possible without Grafana. */
final class DashboardsTest {
  private static final int COLUMNS = 24;
  private static final Set<String> VARIABLES = Set.of("datasource", "job", "instance");

  @TempDir Path folder;

  @Test
  void eachDashboardIsComplete() throws IOException {
    Set<String> uids = new HashSet<>();
    for (Path file : MonitoringFiles.dashboardFiles()) {
      Tree dashboard = Tree.read(file);
      String uid = dashboard.at("uid").text();
      assertTrue(uids.add(uid), uid);
      assertEquals(uid + ".json", file.getFileName().toString());
      assertEquals(39, dashboard.at("schemaVersion").number());
      Set<String> variables = new TreeSet<>();
      for (Tree variable : dashboard.at("templating").at("list").elements()) {
        variables.add(variable.at("name").text());
      }
      assertEquals(VARIABLES, variables, uid);
      checkPanels(uid, dashboard.at("panels").elements());
    }
    assertEquals(Set.of("raftkv-overview", "raftkv-storage", "raftkv-cluster"), uids);
  }

  private static void checkPanels(String uid, List<Tree> panels) {
    Set<Integer> ids = new HashSet<>();
    Set<String> titles = new HashSet<>();
    Set<List<Integer>> taken = new HashSet<>();
    for (Tree panel : panels) {
      String name = uid + ", " + panel.at("title").text();
      assertTrue(ids.add(panel.at("id").number()), name + " has the id of another panel");
      assertTrue(titles.add(panel.at("title").text()), name + " is there twice");
      Tree position = panel.at("gridPos");
      int right = position.at("x").number() + position.at("w").number();
      assertTrue(right <= COLUMNS, name + " reaches out of the grid");
      for (int x = position.at("x").number(); x < right; x++) {
        int bottom = position.at("y").number() + position.at("h").number();
        for (int y = position.at("y").number(); y < bottom; y++) {
          assertTrue(taken.add(List.of(x, y)), name + " lies on another panel");
        }
      }
      if (!panel.at("type").text().equals("row")) {
        checkContent(name, panel);
      }
    }
  }

  private static void checkContent(String name, Tree panel) {
    assertFalse(panel.at("description").text().isEmpty(), name + " does not say what it shows");
    assertEquals("${datasource}", panel.at("datasource").at("uid").text(), name);
    assertFalse(panel.at("targets").elements().isEmpty(), name);
    for (Tree target : panel.at("targets").elements()) {
      assertEquals("${datasource}", target.at("datasource").at("uid").text(), name);
      assertTrue(target.at("expr").text().contains("job=\"$job\""), name + " shows every cluster");
    }
    if (panel.at("type").text().equals("timeseries")) {
      assertFalse(panel.at("fieldConfig").at("defaults").at("unit").text().isEmpty(), name);
    }
  }

  @Test
  void panelsReadOnlySeriesThatExist() throws IOException {
    SeriesTable table = SeriesTable.read();
    List<Query> queries = MonitoringFiles.queries();
    assertTrue(queries.size() > 50);
    for (Query query : queries) {
      Set<String> series = MonitoringFiles.series(query.expression());
      assertTrue(
          series.stream().allMatch(table::has) && query.expression().contains("$job"),
          query + " reads " + series);
    }
  }

  /**
   * Writes each panel's expression into a recording rule, and lets Prometheus's tool check the
   * rules.
   */
  @Test
  void prometheusAcceptsTheExpressionsOfPanels() throws IOException {
    StringBuilder rules = new StringBuilder("groups: [{name: panels, rules: [\n");
    int number = 0;
    for (Query query : MonitoringFiles.queries()) {
      String expression = MonitoringFiles.filled(query.expression(), "raftkv", "1m");
      rules.append("{record: 'panel:%d', expr: '%s'},\n".formatted(number++, expression));
    }
    Path file = Files.writeString(folder.resolve("panels.yml"), rules.append("]}]\n"));
    PrometheusTools.promtool(List.of("check", "rules"), List.of(file));
  }
}
