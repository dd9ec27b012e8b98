package io.raftkv.client.cli.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.StopSignals;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A copied lease lives in the target as long as it does in the source. */
final class CopiedLeasesTest {
  private static final PrintStream NOWHERE = new PrintStream(new ByteArrayOutputStream());

  private final FakeStore from = new FakeStore().with("a", 7).with("b", 7).with("c", 8);
  private final FakeStore to = new FakeStore();
  private final AtomicLong nanos = new AtomicLong();
  private final CopiedLeases leases = new CopiedLeases(from, to, nanos::get);
  private final StopSignals signals = StopSignals.catching();
  private final CopyWriter writer =
      new CopyWriter(
          to,
          leases,
          signals,
          new StepProgress(
              new CliContext(
                  new ByteArrayInputStream(new byte[0]),
                  NOWHERE,
                  NOWHERE,
                  _ -> null,
                  Map.of(),
                  () -> false)));

  CopiedLeasesTest() {
    from.leases.put(7L, 30L);
    from.leases.put(8L, 60L);
  }

  @AfterEach
  void restoreSignals() {
    signals.close();
  }

  private void copy() {
    from.scan("", 0).forEachRemaining(writer::add);
    writer.send();
  }

  private void pass(Duration time) {
    nanos.addAndGet(time.toNanos());
    leases.renewDue(from, to);
  }

  @Test
  void leasesAreRenewedThreeTimesInTheirLife() {
    copy();
    assertEquals(from.leases, to.leases);
    assertEquals(from.keys, to.keys);
    pass(Duration.ofSeconds(9));
    assertEquals(0, to.renewals);
    pass(Duration.ofSeconds(1));
    assertEquals(1, to.renewals);
    pass(Duration.ofSeconds(10));
    assertEquals(3, to.renewals);
  }

  @Test
  void leaseThatEndedInTheSourceEndsInTheTarget() {
    copy();
    from.end(7);
    pass(Duration.ofSeconds(10));
    assertEquals(0, to.renewals);
    assertEquals(Set.of(7L, 8L), to.leases.keySet(), "its keys are deleted by the changes");
    from.end(8);
    leases.release();
    assertEquals(Set.of(), to.leases.keySet());
  }

  @Test
  void keysOfALeaseThatEndedOnlyInTheTargetAreWrittenAgain() {
    copy();
    to.end(7);
    pass(Duration.ofSeconds(10));
    writer.restoreLost(from, "", 0);
    assertEquals(from.keys, to.keys);
    to.end(8);
    writer.add(from.scan("", 0).next());
    from.with("d", 8);
    copy(); // the write of d reveals that the lease has ended
    writer.restoreLost(from, "", 0);
    assertEquals(from.keys, to.keys);
    assertEquals(from.leases, to.leases);
  }

  @Test
  void keyOfAnEndedLeaseSoonEnds() {
    from.leases.remove(8L);
    copy();
    KeyState copied = Objects.requireNonNull(to.keys.get(ByteString.copyFromUtf8("c")));
    assertEquals(0, copied.lease());
    assertEquals(1_000, copied.ttlMillis());
    assertEquals(Set.of(7L), to.leases.keySet());
  }
}
