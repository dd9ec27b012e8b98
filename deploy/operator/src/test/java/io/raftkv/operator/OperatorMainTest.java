package io.raftkv.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OperatorMainTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--health-addr=x|must be host:port",
        "--health-addr=:70000|must be host:port",
        "--kubeconfig=missing|which is no file",
        "--log-format=xml|--log-format",
        "--nonsense|Unknown option"
      })
  void namesAWrongFlag(String flag, String cause) {
    StringWriter errors = new StringWriter();
    assertEquals(2, OperatorMain.commandLine().setErr(new PrintWriter(errors, true)).execute(flag));
    assertTrue(
        errors.toString().startsWith("raftkv-operator: ") && errors.toString().contains(cause),
        errors.toString());
  }
}
