package io.raftkv.bootstrap.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

final class StandbyCheckTest {
  private static final String PEER = "--standby.peer=http://127.0.0.1:1";

  private static List<Finding> check(String... flags) {
    return new StandbyCheck(Checked.configuration(flags)).check();
  }

  @Test
  void namesWhatAStandbyRefuses() {
    assertEquals(List.of(), check());
    assertTrue(check(PEER).getFirst().text().contains("stale reads"));
    assertTrue(check(PEER).getLast().text().contains("encryption.enabled: false"));
    assertEquals(1, check(PEER, "--encryption.enabled=false").size());
  }
}
