package io.raftkv.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.ClusterTls;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.RaftFiles;
import io.raftkv.system.network.Loopback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests members with new folders that omit a security setting of the others. */
final class MissingSettingIT {
  private static final String MTLS = "--tls.enable-mtls";

  @RegisterExtension static final Clusters CLUSTERS = Clusters.inProcess();

  @Test
  void aMemberWithoutMutualTlsVotesButServesNoKeys(@TempDir Path folder) throws IOException {
    ClusterProcesses cluster = CLUSTERS.open(new Loopback(), new ClusterTls(folder), MTLS);
    Path backups = Files.createDirectory(folder.resolve("backups"));
    ClusterNode sound = cluster.add();
    ClusterNode lacking = cluster.add();
    cluster.startAmong(lacking, cluster.nodes());
    List<String> flags = lacking.flags();
    lacking.stop();
    lacking.wipe();
    lacking.start(
        Stream.concat(
                flags.stream().filter(flag -> !flag.equals(MTLS)),
                Stream.of("--backup.to=" + backups, "--backup.every=1s"))
            .toList());
    cluster.startAmong(sound, cluster.nodes());

    assertEquals(503, lacking.client().put("early", "x").status());
    cluster.awaitReady(List.of(sound));
    assertEquals(201, sound.client().put("secret", "x").status()); // needs both members
    Await.until(
        ClusterProcesses.AGREEMENT,
        "the reason",
        () -> lacking.client().get("/ready").body().contains("tls.enable_mtls"));
    assertTrue(lacking.client().read("secret").body().contains("setting_missing"));
    Await.until(
        ClusterProcesses.AGREEMENT,
        "a backup by that node as the leader",
        () -> {
          String target = "{\"target_node_id\":\"" + lacking.name() + "\"}";
          var _ = sound.client().post("/cluster/leadership/transfer", target);
          return !RaftFiles.named(backups, ".*\\.rkv").isEmpty();
        });

    lacking.stop();
    lacking.start(flags);
    cluster.awaitReady(cluster.nodes());
    assertEquals("x", lacking.client().read("secret").body());
  }
}
