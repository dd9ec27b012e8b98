package io.raftkv.application.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.domain.command.Command;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Open watches that a compaction overtakes. */
final class WatchCompactionTest extends WatchLoopTestCase {
  private static final List<String> ALL = List.of("1 PUT a", "2 PUT b", "3 PUT c");
  private final Recorder watcher = new Recorder();
  private final Subscription watch = begin(query("", 0, false), watcher);

  private void writeAndCompact() {
    apply(put("a", ""), put("b", ""), put("c", ""), new Command.Compact(3));
    run();
  }

  @Test
  void aWatchThatKeepsUpGoesOnButNoNewOneBeginsThere() {
    writeAndCompact();
    assertEquals(ALL, watcher.changes());
    Recorder late = new Recorder();
    var _ = begin(query("", 1, false), late);
    assertEquals(new WatchSignal.Compacted(1, 3), late.last());
  }

  @Test
  void aWatchThatIsBrieflyBehindGoesOn() {
    watcher.ready = false;
    writeAndCompact();
    loop.tick(null);
    watcher.ready = true;
    loop.ready(watch);
    assertEquals(ALL, watcher.changes());
  }

  @Test
  void aWatchThatStaysBehindEnds() {
    watcher.ready = false;
    writeAndCompact();
    loop.tick(null);
    loop.tick(null);
    assertEquals(new WatchSignal.Compacted(1, 3), watcher.last());
  }
}
