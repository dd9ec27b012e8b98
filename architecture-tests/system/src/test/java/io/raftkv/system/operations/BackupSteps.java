package io.raftkv.system.operations;

import static io.raftkv.system.operations.Features.pick;
import static io.raftkv.system.operations.Mistake.HIDDEN_TARGET;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The procedures of docs/backup.md and docs/continuous-backup.md that take and test backups. */
record BackupSteps(Deployment deployment, Mistake mistake) {
  private static final String BACKUPS = "/admin/backups";

  void backUp() throws IOException {
    Site site = deployment.primary();
    ClusterNode leader = site.leader();
    switch (mistake) {
      case KILL -> deployment.killDuring(leader, BACKUPS, leader);
      case REPEAT -> site.call("POST", BACKUPS, "");
      case HIDDEN_TARGET -> {
        deployment.checks().continuousBackup();
        deployment.withHiddenTarget(
            () -> {
              deployment.clients().write();
              Await.pass(Duration.ofSeconds(3)); // the leader stores a file every two seconds
            });
        // The leader looks for lost files only every 20 seconds.
        Await.until(Site.TIMEOUT, "the repair of the backup", this::restoresWhatItClaims);
      }
      case MISSING_SETTING -> {
        site.stop();
        site.start(pick(deployment.random(), List.of("--backup.", "--backup.continuous")));
        deployment.clients().write();
        site.stop();
      }
      default -> {}
    }
    site.start();
    List<String> place = deployment.checks().continuousBackup();
    Instant moment = Model.moment();
    deployment.clients().writeDuring(() -> site.call("POST", BACKUPS, ""));
    deployment.checks().backup(moment, place);
    if (mistake == Mistake.NONE || mistake == HIDDEN_TARGET) {
      List<String> drill = new ArrayList<>(place);
      drill.addFirst("drill");
      Commands.output(deployment.commands().toolProcess(drill));
    }
  }

  private boolean restoresWhatItClaims() throws IOException {
    try {
      deployment.checks().continuousBackup();
      return true;
    } catch (AssertionError notYet) {
      throw new IOException(notYet.getMessage(), notYet);
    }
  }
}
