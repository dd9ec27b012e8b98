package io.raftkv.bootstrap.tools.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.port.log.OfflineMember;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The output for people distinguishes a torn write from a damaged entry. */
final class MemberTextTest {
  private static final OfflineMember.Torn TORN = new OfflineMember.Torn("log_inprogress_0", 44, 9);

  private static List<String> end(OfflineMember.Torn torn, long acknowledged) {
    return MemberText.end(new OfflineMember.Log.Sound("raft", 0, 5, 1, torn, acknowledged), 3);
  }

  @Test
  void aTornWriteWasNeverAcknowledged() {
    assertEquals(
        List.of(
            "  log_inprogress_0",
            "  torn tail at offset 44: 9 bytes of a write that was never acknowledged; a start cuts"
                + " it off"),
        end(TORN, 5));
  }

  @Test
  void aLostAcknowledgedEntryIsDamage() {
    assertEquals(
        List.of(
            "  log_inprogress_0",
            "  damaged at offset 44, where an entry stood that this node had acknowledged; a start"
                + " cuts it off",
            "  this node had acknowledged entries up to 6"),
        end(TORN, 6));
  }
}
