package io.raftkv.history;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Checks the history that a failed chaos test has kept. Runs only if it is named: {@code
 * -Dtest=KeptHistoryCheck -Draftkv.history=FILE}.
 */
final class KeptHistoryCheck {
  @Test
  void historyIsLinearizable() throws IOException {
    String file = Objects.requireNonNull(System.getProperty("raftkv.history"), "-Draftkv.history");
    List<Operation<Call, Reply>> history = HistoryText.read(Path.of(file));
    Verdict verdict =
        LinearizabilityChecker.check(KeyModel.INSTANCE, history, SearchLimits.STANDARD);
    assertInstanceOf(Verdict.Linearizable.class, verdict, verdict::describe);
    assertInstanceOf(RevisionOrder.Verdict.InOrder.class, RevisionOrder.check(history));
  }
}
