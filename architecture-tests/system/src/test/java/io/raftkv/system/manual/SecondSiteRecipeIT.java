package io.raftkv.system.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.testkit.LoopbackPort;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's way from two empty folders to a planned promotion and back, with TLS. */
final class SecondSiteRecipeIT {
  @TempDir private Path folder;

  @Test
  void theSitesChangeRolesAndKeepEveryWrite() throws Exception {
    try (RecipeSite site = new RecipeSite(folder);
        RecipeShell page = site.open("standby.md")) {
      for (String node : List.of("e1", "e2", "e3", "w1", "w2", "w3")) {
        page.replace(
            node + ".example",
            RecipeSite.freeAddress() + "," + LoopbackPort.next() + "," + LoopbackPort.next());
      }
      page.prepare("unset ${!RAFTKV_SERVER*}");
      List<String> commands = page.take("raftkv init east").lines().toList();
      assertTrue(commands.size() <= 10, commands::toString);
      int writes = 0;
      for (String command : commands) {
        if (command.contains("kvstore")) {
          page.launch(command + "\nwait");
          continue;
        }
        page.prepare(command);
        if (command.contains("promote") || command.contains("--wait")) {
          page.prepare(both("put k" + writes++ + " v"));
        }
      }
      for (String name : List.of("east", "west")) {
        page.prepare("kvcli --config " + name + "/kvcli.conf cluster status --wait 1m");
        page.await(
            "[ $(kvcli --config %s/kvcli.conf list --stale --keys-only | wc -l) = %d ]"
                .formatted(name, writes));
      }
      assertTrue(
          page.prepare("kvcli --config east/kvcli.conf standby status")
              .matches("(?s)Role: +primary\n.*"));
      assertOnlyAStandbysWork(page);
    }
  }

  /** Returns a command that succeeds at the primary, and is refused at the other site. */
  private static String both(String command) {
    return "for s in east west; do kvcli --config $s/kvcli.conf --timeout 5s "
        + command
        + " >/dev/null 2>&1 && echo $s; done | wc -l | grep -x 1";
  }

  private static void assertOnlyAStandbysWork(RecipeShell page) throws Exception {
    String statuses =
        page.prepare(
            """
            { read; IFS=, read url _; read token; } <west/secrets/other-site.txt
            for call in 'GET /admin/standby/report' 'GET /keys/k0' 'PUT /keys/k0' 'GET /auth/users' \\
                'POST /admin/standby/follow' 'POST /admin/standby/promote' 'POST /cluster/remove'; do
              CURL_FLAGS= curl --cacert west/secrets/ca.pem -H "X-Standby-Token: $token" -o /dev/null \\
                -w '%{http_code} ' -X ${call% *} $url${call#* }
            done
            """);
    assertEquals("200 401 401 401 401 401 401 ", statuses);
  }
}
