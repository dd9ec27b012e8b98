package io.raftkv.adapters.http.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.domain.access.Action;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Checks that the manual's table of routes matches the routes, and can rewrite the table. */
final class RoutesDocumentTest extends LockedTestCase {
  private static final Path DOCUMENT = Path.of("../docs/http-api.md");
  private static final String BEGIN = "<!-- routes: generated -->\n";
  private static final String END = "<!-- end of routes -->\n";

  private String table() {
    Map<String, String> rows = new TreeMap<>();
    for (Route route : server.routes().all()) {
      route
          .entries()
          .forEach(
              (method, entry) ->
                  rows.put(
                      route.template() + " " + method,
                      "| `%s %s` | %s | %s |\n"
                          .formatted(
                              method,
                              route.template(),
                              who(entry.rule())
                                  + (route.isForOtherSite() ? ", or the other site" : ""),
                              entry.purpose())));
    }
    return BEGIN + "| route | who | |\n|---|---|---|\n" + String.join("", rows.values()) + END;
  }

  private static String who(Rule rule) {
    Action action = rule.action();
    return switch (rule) {
      case PUBLIC -> "everybody";
      case READ_METRICS -> "everybody, or read with tenants or `observability.metrics_auth`";
      case JOIN -> "admin, or a node with the cluster's token";
      default -> action == null ? "" : action.least().name().toLowerCase(Locale.ROOT);
    };
  }

  @Test
  void tableMatchesTheRoutes() throws IOException {
    String text = Files.readString(DOCUMENT);
    int begin = text.indexOf(BEGIN);
    int end = text.indexOf(END) + END.length();
    assertTrue(begin >= 0 && end > begin, "the marks of the table are missing in " + DOCUMENT);
    if (Boolean.getBoolean("raftkv.rewrite")) {
      Files.writeString(DOCUMENT, text.substring(0, begin) + table() + text.substring(end));
    } else {
      assertEquals(
          table(),
          text.substring(begin, end),
          "rewrite it by mvn test -pl adapters-http -am -Draftkv.rewrite=true");
    }
  }
}
