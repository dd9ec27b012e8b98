package io.raftkv.system.manual;

import static io.raftkv.system.manual.RecipeSite.assertValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Programs;
import io.raftkv.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a real Patroni from etcd, as the manual says. Only {@code make test-recipes} runs this. */
final class PatroniRecipesIT {
  @Test
  void postgresServesWhilePatroniMoves(@TempDir Path folder) throws Exception {
    Programs.require("patroni", "patroni");
    Programs.require("pg_config", "postgresql");
    Programs.require("etcd", "etcd-server");
    try (RecipeSite site = new RecipeSite(folder);
        RecipeShell page = site.open("patroni.md")) {
      String postgres = RecipeSite.freeAddress();
      String raftkv = RecipeSite.freeAddress();
      String started =
          "psql -Atc 'select pg_postmaster_start_time(), pg_is_in_recovery()' postgres://postgres@"
              + postgres;
      site.startEtcd(page);
      site.serve(page, "kvstore --etcd.addr=" + raftkv);
      page.prepare(configuration(postgres));
      ServerProcess patroni = startPatroni(page);
      String before = page.prepare(started);
      page.runUntil("kvcli import");
      patroni.terminate();
      assertTrue(
          patroni.out().contains("Postgresql is not stopped due paused state"), patroni.out());
      page.runExcerpt("Leases.*"); // they may have ended
      page.prepare(
          "ETCDCTL_ENDPOINTS=%1$s; sed -i s/127.0.0.1:2379/%1$s/ patroni.yml".formatted(raftkv));
      startPatroni(page);
      page.runRest();
      assertValue(page, 1, "%2Fservice%2Fshop%2Fleader", "db1");
      assertEquals(before, page.prepare(started));
    } finally {
      Path pidFile = folder.resolve("postgres/data/postmaster.pid");
      if (Files.exists(pidFile)) {
        ProcessHandle.of(Long.parseLong(Files.readAllLines(pidFile).getFirst()))
            .filter(ProcessHandle::destroy)
            .ifPresent(postgres -> postgres.onExit().join());
      }
    }
  }

  /** Starts Patroni, and waits until it leads. PostgreSQL refuses to run as root. */
  private static ServerProcess startPatroni(RecipeShell page)
      throws IOException, InterruptedException {
    ServerProcess patroni =
        page.launch(
            """
            ((UID > 0)) || { chmod o+x .; chown nobody postgres; as='setpriv --reuid nobody --regid nogroup --clear-groups'; }
            HOME=$PWD/postgres exec $as patroni patroni.yml
            """);
    page.await("etcdctl get /service/shop/leader | grep db1");
    page.await("patronictl list | grep 'Leader.*running'");
    return patroni;
  }

  private static String configuration(String postgres) {
    return """
      cat >patroni.yml <<EOF
      scope: shop
      name: db1
      restapi: {listen: "%1$s", connect_address: "%1$s"}
      etcd3: {hosts: ["127.0.0.1:2379"]}
      bootstrap: {dcs: {loop_wait: 1}}
      postgresql:
        listen: "%2$s"
        connect_address: "%2$s"
        bin_dir: $(pg_config --bindir)
        data_dir: $PWD/postgres/data
        pgpass: $PWD/postgres/pgpass
        parameters: {unix_socket_directories: ""}
        authentication: {superuser: {username: postgres}, replication: {username: replicator}}
      EOF
      PATRONICTL_CONFIG_FILE=patroni.yml
      mkdir postgres
      """
        .formatted(RecipeSite.freeAddress(), postgres);
  }
}
