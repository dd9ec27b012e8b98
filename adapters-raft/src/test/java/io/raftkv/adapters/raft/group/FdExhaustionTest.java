package io.raftkv.adapters.raft.group;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.FileNotFoundException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class FdExhaustionTest {
  @Test
  void shortageOfFilesIsRecognized() {
    IOException error =
        new IOException(
            "the segment was not begun",
            new FileNotFoundException("/data/raft/log_inprogress_7 (Too many open files)"));
    assertTrue(FdExhaustion.explains(error));
    assertTrue(FdExhaustion.explains(new IOException("Too many open files in system")));
    assertFalse(FdExhaustion.explains(new IOException("Input/output error")));
    assertFalse(FdExhaustion.explains(null));
  }
}
