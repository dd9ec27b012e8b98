package io.raftkv.adapters.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKey;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.inspect.Verifier;
import io.raftkv.adapters.storage.offline.restore.StandaloneToCluster;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotRewrite;
import io.raftkv.adapters.storage.snapshot.SnapshotValues;
import io.raftkv.adapters.storage.value.FileExtent;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueOptions;
import io.raftkv.adapters.storage.value.ValuePlace;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.HistoryPart;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A data folder on a real disk whose history has compressed blocks, a closed index segment and an
 * attachment.
 */
final class HistoryFolderTest {
  private static final int REVISIONS = 400;
  private static final int KEYS = 7;
  private static final String TEXT = "confidential";
  private static final String ZSTD_MAGIC = "(\u00b5/\u00fd";
  private static final ValueOptions OPTIONS = new ValueOptions(1_000, 1 << 20, 100, 1 << 20, 0);

  @TempDir Path folder;

  /** Returns the value that a revision writes. The first is too large for a block. */
  private static Value value(int revision) {
    return Value.of(TEXT.repeat(revision == 1 ? 700 : 5) + revision);
  }

  private static Key key(int revision) {
    return Key.of("k" + revision % KEYS);
  }

  /** A running log with its state. */
  private static final class Node implements Closeable {
    final ValueEnvironment environment = new ValueEnvironment(OPTIONS, Runnable::run);
    final GroupValues values = new GroupValues(environment);
    final StateMachine state;
    final WriteAheadLog log;
    @Nullable Node peer;

    Node(Path data, DataKeys keys) throws IOException {
      this(data, keys, 100_000);
    }

    Node(Path data, DataKeys keys, long historyBytes) throws IOException {
      state =
          new StateMachine(
              new Retention(10_000, historyBytes),
              RequestLimits.STANDARD,
              values,
              ChangeListener.NONE);
      values.repairFrom(this::fetch, state, this::replaceSnapshots);
      log =
          new WriteAheadLog(
              data,
              keys,
              values,
              new WalOptions(1 << 16, false, 10_000, true, 0),
              WalObserver.NONE);
      assertInstanceOf(LogStart.Ready.class, log.start(ReplicatedState.of(state)));
    }

    private @Nullable Value fetch(Key key, long revision, Predicate<Value> fits) {
      Value copy = Objects.requireNonNull(peer).state.valueOf(key, revision);
      return copy != null && fits.test(copy.inMemory()) ? copy.inMemory() : null;
    }

    private void write(Command command) {
      assertInstanceOf(
          AppendReply.Applied.class, log.append(new CommandBatch(1_000, List.of(command))).join());
    }

    Node fill() {
      for (int revision = 1; revision <= REVISIONS; revision++) {
        write(new Command.Put(key(revision), value(revision), 0, Precondition.NONE));
      }
      while (state.packer().isDue()) {
        state.packer().packBlock();
      }
      assertTrue(replaceSnapshots());
      return this;
    }

    private boolean replaceSnapshots() {
      for (int i = 0; i < SnapshotFolder.KEPT; i++) {
        write(new Command.Expire(List.of()));
        assertInstanceOf(SnapshotReply.Taken.class, log.snapshot().join());
      }
      return true;
    }

    /** Returns the place of the first part of this type in the value files. */
    ValuePlace placeOf(Class<?> type) {
      List<HistoryPart> parts = new ArrayList<>();
      try (StateImage image = state.image()) {
        image.history().forEach(parts::add);
      }
      Value first = parts.stream().filter(type::isInstance).findFirst().orElseThrow().value();
      return assertInstanceOf(
          ValuePlace.class, assertInstanceOf(StoredValue.class, first).location());
    }

    @Override
    public void close() throws IOException {
      log.close();
    }
  }

  private static void assertHasHistory(StateMachine state) {
    PastKeys past = state.past();
    assertEquals(0, past.floor(List.of(KeyRange.ALL)));
    for (int revision = 1; revision <= REVISIONS; revision++) {
      assertEquals(
          value(revision),
          Objects.requireNonNull(past.get(key(revision), revision)).value().inMemory());
    }
  }

  private void assertStartsWithHistory(DataKeys keys) throws IOException {
    try (Node node = new Node(folder, keys)) {
      assertHasHistory(node.state);
      assertEquals(0, node.environment.failedReads());
    }
    assertEquals(List.of(), damage(keys));
  }

  private List<String> damage(DataKeys keys) throws IOException {
    return Verifier.of(folder, keys, Progress.NONE).orElseThrow(AssertionError::new).damage();
  }

  private static List<Path> files(Path of) throws IOException {
    try (Stream<Path> files = Files.list(of)) {
      return files.sorted().toList();
    }
  }

  private boolean shows(String text) throws IOException {
    for (Path file : files(folder.resolve("snapshots"))) {
      if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
        return true;
      }
    }
    return false;
  }

  @Test
  void aMigrationKeepsTheHistory() throws IOException {
    try (Node node = new Node(folder, DataKeys.none())) {
      node.fill().write(new Command.Put(Key.of("later"), Value.of("v"), 0, Precondition.NONE));
    }

    StandaloneToCluster.Ready ready =
        StandaloneToCluster.of(folder, DataKeys.none(), Progress.NONE)
            .orElseThrow(AssertionError::new);

    assertEquals(1, ready.replayed());
    assertNull(ready.historyLoss());
    assertStartsWithHistory(DataKeys.none());
  }

  /** The folder was written by the first version with blocks, and never changes. */
  @Test
  void theKeptFolderOfSnapshotFormat14Opens() throws IOException {
    Path kept = Path.of("src/test/resources/snapshot-14");
    Path copy = Files.createDirectory(folder.resolve("snapshots"));
    for (Path file : files(kept)) {
      Files.copy(file, copy.resolve(file.getFileName()));
    }
    assertTrue(shows("RKVSNP\0\016") && shows(ZSTD_MAGIC));
    assertStartsWithHistory(DataKeys.none());
  }

  static Stream<Arguments> parts() {
    return Stream.of(
        Arguments.of(HistoryPart.Block.class, "the history of the revisions 1 to \\d+"),
        Arguments.of(HistoryPart.Page.class, "a page of the history's index"),
        Arguments.of(HistoryPart.Attachment.class, "an old value of the key \\W?k1\\W?"));
  }

  @ParameterizedTest
  @MethodSource("parts")
  void aDamagedPartIsNamedAndStaysRepaired(Class<?> type, String name, @TempDir Path other)
      throws IOException {
    ValuePlace place;
    try (Node node = new Node(folder, DataKeys.none()).fill()) {
      place = node.placeOf(type);
    }
    Path file = folder.resolve("snapshots").resolve(new FileExtent(place.file(), 0).name());
    byte[] bytes = Files.readAllBytes(file);
    bytes[place.offset() + 30] ^= 1;
    Files.write(file, bytes);
    assertLinesMatch(
        List.of(".*\\.val .*; it is " + name + " as of entry 402"), damage(DataKeys.none()));

    // The peer ends its blocks at other places.
    try (Node peer = new Node(other, DataKeys.none(), 170_000).fill();
        Node node = new Node(folder, DataKeys.none())) {
      node.peer = peer;
      node.environment.scrubber().tick(1 << 20, 0);
      node.environment.repairer().tick(0);
      assertEquals(1, node.environment.repairer().repairedValues());
      assertHasHistory(node.state);
    }
    assertFalse(Files.exists(file));
    assertStartsWithHistory(DataKeys.none());
  }

  @Test
  void aBlockThatCameEmptyIsFetchedLater(@TempDir Path other) throws IOException {
    try (Node peer = new Node(other, DataKeys.none(), 170_000).fill();
        Node node = new Node(folder, DataKeys.none()).fill()) {
      node.peer = peer;
      node.state.historyRepair().blocks(any -> true).getFirst().replace(Value.EMPTY);
      assertThrows(DamagedHistoryException.class, () -> assertHasHistory(node.state));

      node.environment.repairer().tick(Duration.ofHours(1).toNanos());

      assertHasHistory(node.state);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEncryptedHistoryShowsNothingAndFollowsTheKey(boolean beginsEncrypted) throws Exception {
    DataKeys keys = DataKeys.none();
    if (beginsEncrypted) {
      keys.use(DataKey.random());
    }
    new Node(folder, keys).fill().close();
    assertEquals(!beginsEncrypted, shows(TEXT));
    assertEquals(!beginsEncrypted, shows(ZSTD_MAGIC));

    DataKey next = DataKey.random();
    keys.use(next);
    SnapshotFolder snapshots = new SnapshotFolder(NioFolder.at(folder.resolve("snapshots"), keys));
    assertEquals(List.of(), new SnapshotRewrite(snapshots).run());
    assertFalse(shows(TEXT) || shows(ZSTD_MAGIC));
    DataKeys onlyNext = DataKeys.none();
    onlyNext.use(next);
    assertNewestSnapshotHasHistory(onlyNext);
  }

  private void assertNewestSnapshotHasHistory(DataKeys keys) throws Exception {
    GroupValues values = new GroupValues(new ValueEnvironment(OPTIONS, Runnable::run));
    SnapshotFolder snapshots =
        new SnapshotFolder(NioFolder.at(folder.resolve("snapshots"), keys), values);
    new SnapshotValues(snapshots).open();
    StateMachine state = Batches.machine(values, REVISIONS);
    var _ = snapshots.install(snapshots.newestFirst().getFirst(), ReplicatedState.of(state));
    assertHasHistory(state);
    values.close();
  }

  @Test
  void aMigrationKeepsTheHistoryOfACurrentSnapshot() throws Exception {
    new Node(folder, DataKeys.none()).fill().close();
    StandaloneToCluster.of(folder, DataKeys.none(), Progress.NONE).orElseThrow(AssertionError::new);
    assertNewestSnapshotHasHistory(DataKeys.none());
  }
}
