package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The forms of references in a file, and placeholders that nothing has replaced. */
final class InterpolationTest {
  private static final Map<String, String> VARIABLES =
      Map.of("SET", "v", "EMPTY", "", "JWT_SECRET", "s", "ODD", "a${SET}", "lower", "l");

  private static String expand(String text, boolean isSecret) throws ConfigException {
    return new Interpolation(VARIABLES, "/etc", "c.yaml:2", isSecret).expand(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          $SET                      | v
          a${SET}b${lower}          | avbl
          ${ODD}                    | a${SET}
          ${EMPTY:-d}${NONE:-e}     | de
          ${EMPTY-d}${NONE-80}      | 80
          ${EMPTY:=d}${NONE=e}      | de
          ${SET:d}${EMPTY:e}        | v
          ${SET:?why}${EMPTY?why}   | v
          ${SET:+a}${EMPTY:+b}${EMPTY+c}${NONE+d} | ac
          ${NONE:-${OTHER:-${SET}}} | v
          ${SET:-${NONE}}           | v
          ${NONE:-${config.dir}/x}  | /etc/x
          ${jwt.secret}${jwt-secret}${JWT-SECRET} | sss
          $2a$10$x pa$$word $SET    | $2a$10$x pa$$word $SET
          a${b                      | a${b
          """)
  void expandsAsTheShellComposeAndSpringDo(String text, String expected) throws ConfigException {
    assertEquals(expected, expand(text, true));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          $NONE                | ${NONE} is not set
          ${admin-password}    | ${admin-password} is not set
          ${ADMIN-PASSWORD}    | ${ADMIN-PASSWORD} is not set
          ${NONE:?set it now}  | the variable NONE is not set: set it now
          ${EMPTY:?}           | the variable EMPTY is empty
          ${env:SET}           | the variable env is not set
          ${file:/run/secret}  | the variable file is not set
          x${SET#a}            | the secret has a reference of an unknown form
          ${ SET }             | the secret has a reference of an unknown form
          ${SET                | the secret has a reference of an unknown form
          """)
  void refusesWithTheLineAndTheCause(String text, String cause) {
    String message =
        "" + assertThrows(ConfigException.class, () -> expand(text, true)).getMessage();
    assertTrue(message.startsWith("c.yaml:2: " + cause), message);
  }

  @Test
  void aColonBeginsADefaultOutsideOfSecrets() throws ConfigException {
    assertEquals("f:g", expand("${NONE:f:g}", false));
  }

  @ParameterizedTest
  @ValueSource(strings = {"x${SET#a}", "${SET"})
  void anUnknownFormStaysTextOutsideOfSecrets(String text) throws ConfigException {
    assertEquals(text, expand(text, false));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "${JWT}",
        "$(JWT)",
        "$JWT",
        "{{ .Values.jwt }}",
        "%JWT%",
        "#{jwt}",
        "$env:JWT",
        "{env:JWT}",
        "<%= ENV['JWT'] %>",
        "$jwt_secret",
        "old,${JWT}"
      })
  void aPlaceholderInAFlagIsNoSecret(String text) {
    String[] flags = {"--auth.jwt-secret=" + text};
    String line =
        assertInstanceOf(
                ConfigOutcome.Refused.class, ConfigSource.load(flags, Map.of(), false, "1"))
            .line();
    assertTrue(line.contains("is a placeholder that nothing has replaced"), line);
  }
}
