package io.raftkv.bootstrap.doctor;

import io.raftkv.adapters.backup.BackupLocation;
import io.raftkv.application.backup.BackupName;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.bootstrap.config.BackupSettings;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EncryptionSettings;
import io.raftkv.bootstrap.problem.IoReason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * The check of the backup store: whether files can be written, read back and removed there, and
 * whether backups are encrypted.
 */
final class BackupCheck implements Check {
  private static final String SUBJECT = BackupSettings.TO.name();

  private final Configuration settings;
  private final BackupLocation address;

  BackupCheck(Configuration settings, BackupLocation address) {
    this.settings = settings;
    this.address = address;
  }

  @Override
  public List<Finding> check() {
    List<Finding> findings = new ArrayList<>();
    BackupStore store = address.open(BackupSettings.access(settings));
    try {
      long count =
          store.list().stream()
              .filter(stored -> BackupName.parse(stored.name()).isPresent())
              .count();
      probe(store);
      findings.add(
          Finding.ok(
              SUBJECT,
              "files can be written to " + address + " and removed; backups there: " + count));
    } catch (IOException e) {
      findings.add(
          Finding.fail(
              SUBJECT,
              "no backup can be kept in " + address + ": " + IoReason.alone(e),
              address instanceof BackupLocation.Bucket
                  ? "check the bucket's name, backup.s3_endpoint, and the rights of the credentials"
                  : IoReason.advice(e, "name a place that exists")));
    }
    if (address instanceof BackupLocation.Bucket
        && !EncryptionSettings.isEnabled(settings)
        && settings.value(BackupSettings.RECIPIENTS).keys().isEmpty()) {
      findings.add(
          Finding.warn(
              BackupSettings.RECIPIENTS.name(),
              "whoever can read "
                  + address
                  + " can read every key and password hash: backups are not encrypted",
              "set it to a public key of age, and keep the secret key away from the servers"));
    }
    return findings;
  }

  /** Writes, reads and removes a small file, as a backup does. */
  private static void probe(BackupStore store) throws IOException {
    String name = "raftkv-doctor-" + UUID.randomUUID();
    byte[] text = name.getBytes(StandardCharsets.US_ASCII);
    store.write(name, out -> out.write(text));
    boolean same;
    try (InputStream back = store.read(name)) {
      same = Arrays.equals(text, back.readAllBytes());
    } finally {
      store.remove(name);
    }
    if (!same) {
      throw new IOException("what it reads back differs from what was written");
    }
  }
}
