package io.raftkv.simulation.cluster;

import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.engine.SimulatedProcess;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * One process's access to a bucket. Requests take time. While faults last, some hang, fail, or lose
 * their response.
 */
record SimulatedBucket(BackupStore files, SimulatedProcess process, BooleanSupplier hasFaults)
    implements BackupStore {
  private void travel() throws IOException {
    SeededRandom random = process.simulator().random();
    process.sleep(
        hasFaults.getAsBoolean() && random.chance(0.02)
            ? random.millis(500, 8_000)
            : random.millis(1, 10));
    if (hasFaults.getAsBoolean() && random.chance(0.02)) {
      throw new IOException("the bucket does not respond");
    }
  }

  @Override
  public String describe() {
    return files.describe();
  }

  @Override
  public List<Stored> list() throws IOException {
    travel();
    return files.list();
  }

  @Override
  public List<String> names(String after) throws IOException {
    travel();
    return files.names(after);
  }

  @Override
  public BackupStore folder(String name) {
    return new SimulatedBucket(files.folder(name), process, hasFaults);
  }

  @Override
  public void write(String name, Content content) throws IOException {
    travel();
    files.write(name, content);
    travel();
  }

  @Override
  public InputStream read(String name) throws IOException {
    travel();
    return files.read(name);
  }

  @Override
  public void remove(String name) throws IOException {
    travel();
    files.remove(name);
  }
}
