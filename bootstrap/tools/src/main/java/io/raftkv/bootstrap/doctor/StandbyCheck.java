package io.raftkv.bootstrap.doctor;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EncryptionSettings;
import io.raftkv.bootstrap.config.StandbySettings;
import java.util.ArrayList;
import java.util.List;

/** The check of a site that may be a standby. There is no finding if no other site is set. */
record StandbyCheck(Configuration settings) implements Check {
  private static final String SUBJECT = "standby";

  @Override
  public List<Finding> check() {
    if (settings.value(StandbySettings.PEER).isEmpty()
        && settings.value(StandbySettings.FROM).isEmpty()) {
      return List.of();
    }
    List<Finding> findings = new ArrayList<>();
    findings.add(
        Finding.ok(
            SUBJECT,
            "unless this site is the primary, its clients must ask for stale reads and backups, or know the other site too"));
    if (!EncryptionSettings.isPlainByDefault(settings)) {
      return List.copyOf(findings);
    }
    if (settings.value(StandbySettings.IDENTITY_FILE).isPresent()) {
      findings.add(
          Finding.warn(
              SUBJECT,
              "this site will not follow the encrypted backups of standby.from",
              EncryptionSettings.PLAIN_STANDBY));
    } else {
      findings.add(
          Finding.ok(
              SUBJECT,
              "this site follows only a primary that does not encrypt; for any other, set encryption.key or encryption.enabled: false"));
    }
    return List.copyOf(findings);
  }
}
