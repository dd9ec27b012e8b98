package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.MarkerFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClockJumpFileTest {
  @Test
  void aDamagedJumpDoesNotCountAsNone(@TempDir Path data) throws IOException {
    assertNull(ClockJumpFile.rejectionReason(data));
    MarkerFile.write(data, DataDirectory.CLOCK_JUMP, "", "7200000");
    assertNull(ClockJumpFile.rejectionReason(data));

    Path file = data.resolve(DataDirectory.CLOCK_JUMP);
    for (String damaged : new String[] {Files.readString(file).replace("7200000", "1200000"), ""}) {
      Files.writeString(file, damaged);
      String reason = String.valueOf(ClockJumpFile.rejectionReason(data));
      assertTrue(reason.endsWith("that the clock is right, then delete that file"), reason);
    }
  }
}
