package io.raftkv.adapters.raft.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.raftkv.application.api.admin.Registration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RegistrationTextTest {
  /** Logs hold this text, so it must never change. */
  private static final String STORED =
      "fffffffffffffff9,,learner,https://a:2380,http://[::1]:1;8,n2,voter,http://b:2380";

  @Test
  void readsAndWritesTheStoredForm() {
    List<Registration> both =
        List.of(
            new Registration(-7, "", true, List.of("https://a:2380", "http://[::1]:1")),
            new Registration(8, "n2", false, List.of("http://b:2380")));
    assertEquals(STORED, RegistrationText.of(both));
    assertEquals(both, RegistrationText.parse(STORED));
  }

  @Test
  void noUrlCanBreakTheForm() {
    for (String url :
        List.of("http://a;b:1", "http://a,b:1", "http://a:1/x", "a:1", "http://a", "")) {
      assertFalse(Registration.areValid(List.of(url)), url);
    }
  }

  @Test
  void socketsAreStoredAsUrlsThatEarlierVersionsRead() {
    List<Registration> one =
        List.of(new Registration(8, "", false, List.of("unix://a:1", "unixs:///_;ä +")));
    String stored =
        "8,,voter,http://unix.a_3a1.invalid:1,https://unix._2f_5f_3b_c3_a4_20_2b.invalid:1";
    assertEquals(stored, RegistrationText.of(one));
    assertEquals(one, RegistrationText.parse(stored));
  }

  @Test
  void aHostThatOnlyResemblesASocketStaysAsItIs() {
    for (String escape : List.of("_2c", "_00", "_ff", "_6")) {
      String url = "http://unix." + escape + ".invalid:1";
      assertEquals(List.of(url), RegistrationText.parse("8,,voter," + url).getFirst().urls());
    }
  }
}
