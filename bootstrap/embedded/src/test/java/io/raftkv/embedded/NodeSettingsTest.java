package io.raftkv.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.port.backup.BackupStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeSettingsTest {
  private final NodeAdapters adapters = new NodeAdapters();

  @TempDir Path folder;

  private List<Boolean> takeBackups() throws IOException {
    return NodeSettings.flags(
            List.of(Map.of(), Map.of(), Map.of()), adapters, DataFolder.at(folder))
        .stream()
        .map(flags -> flags.stream().anyMatch(flag -> flag.startsWith("--backup.to=")))
        .toList();
  }

  @Test
  void onlyNodesWithAnAdapterTakeBackups() throws IOException {
    adapters.add("n2", BackupStore.class, own -> own);
    assertEquals(List.of(false, true, false), takeBackups());
    adapters.add(null, BackupStore.class, own -> own);
    assertEquals(List.of(true, true, true), takeBackups());
  }
}
