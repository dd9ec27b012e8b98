package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PeerLinksTest {
  private static final String RANDOM = "Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o";
  private static final String TOKEN = " --raft.cluster-token=" + RANDOM;
  private static final String EXPOSED = "--raft.raft-addr=192.0.2.1:7000";
  private static final String ALPHANUMERIC =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

  private static ConfigOutcome load(String flags) {
    return ConfigSource.load(("--raft.enabled " + flags).split(" ", -1), Map.of(), false, "1");
  }

  private static String refusal(String flags) {
    return assertInstanceOf(ConfigOutcome.Refused.class, load(flags)).line();
  }

  @ParameterizedTest
  @CsvSource({
    "--raft.raft-addr=localhost:1, PLAIN",
    "--raft.raft-addr=127.0.0.2:1, PLAIN",
    "--raft.raft-addr=[::1]:1, PLAIN",
    "--raft.raft-addr=a:1 --raft.listen-addrs=127.0.0.1:1, PLAIN",
    "--raft.raft-addr=localhost:1" + TOKEN + ", TOKEN",
    EXPOSED + TOKEN + ", TOKEN",
    EXPOSED + TOKEN + " --tls, CERTIFICATES",
    EXPOSED + " --tls.peer-enabled=true, CERTIFICATES",
    EXPOSED + " --tls.peer-enabled=false, PLAIN",
    EXPOSED + TOKEN + " --tls.peer-enabled=false, PLAIN"
  })
  void theSettingsChooseTheLinks(String flags, PeerLinks expected) {
    assertEquals(
        expected,
        PeerLinks.of(assertInstanceOf(ConfigOutcome.Run.class, load(flags)).configuration()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        EXPOSED,
        EXPOSED + " --raft.cluster-token=",
        EXPOSED + " --tls.enabled=false --tls.peer-enabled=auto",
        EXPOSED + " --tls.peer-allow-plain",
        "--raft.raft-addr=127.example:1",
        "--raft.listen-addrs=127.0.0.1:1,:2"
      })
  void anOpenPortIsRefusedWithAllWaysOn(String flags) {
    String line = refusal(flags);
    assertTrue(
        line.matches(
            ".*raft.cluster_token.*tls.enabled.*openssl.*1.3.0.*allow_plain.*tls.peer_enabled=false.*"),
        line);
  }

  @Test
  void certificatesForCallsMustDifferFromThoseOfClients() {
    String flags =
        "--tls --tls.enable-mtls --tls.peer-client-cert-file=a --tls.peer-client-key-file=b";
    assertTrue(refusal(flags).contains("set tls.peer_names"));
    assertInstanceOf(ConfigOutcome.Run.class, load(flags + " --tls.peer-names=n1,n2"));
  }

  @ParameterizedTest
  @CsvSource({
    "q7VdK2sXb9RwE4nGy6TzHc1MfJ8uLa3, fewer than 32",
    "aB3aB33BaaB3Ba3aBB33aaB3B3a3aBaB, different characters",
    "correct-horse-battery-staple-and-more, does not mix",
    "REPLACE_WITH_THE_OUTPUT_OF_OPENSSL_RAND_32, does not mix",
    "31415926535897932384626433832795, does not mix",
    "0123456789abcdef0123456789abcdef0123456789abcdef, repetitions",
    "x7Kp2mQ9x7Kp2mQ9x7Kp2mQ9x7Kp2mQ9, repetitions",
    "abcdefghijklmNOPQRSTUVWXYZ9876qwertyUIOP, repetitions",
    "MyVerySecretRaftKvClusterToken2027, common words"
  })
  void aGuessableTokenIsRefusedWithoutBeingShown(String token, String reason) {
    String line = refusal("--raft.cluster-token=" + RANDOM + "," + token);
    assertTrue(line.contains(reason) && line.contains("1.3.0"), line);
    assertFalse(line.contains(token) || line.contains(RANDOM), line);
  }

  @ParameterizedTest
  @CsvSource({ALPHANUMERIC + ", 32", ALPHANUMERIC + "+/, 32", "0123456789abcdef, 64"})
  void randomTokensPass(String alphabet, int length) {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 20_000; i++) {
      StringBuilder token = new StringBuilder();
      random.ints(length, 0, alphabet.length()).forEach(at -> token.append(alphabet.charAt(at)));
      assertNull(GuessableTokens.weaknessOf(token.toString()), token::toString);
    }
  }
}
