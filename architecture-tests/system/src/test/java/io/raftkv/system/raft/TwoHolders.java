package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.system.harness.FileDamage;
import io.raftkv.system.harness.RaftFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A stopped cluster of three in which only the leader and one member have the last two writes. The
 * member has the first of them in a snapshot, too.
 */
final class TwoHolders implements AutoCloseable {
  /** The revision of the last acknowledged write. */
  static final long REVISION = 4;

  static final String LEADER = "n1";
  static final String AWAY = "n2";
  static final String MEMBER = "n3";

  final TestNodes nodes;

  /** The member's files at earlier times, the newest first. */
  final List<Map<Path, ByteBuffer>> earlier = new ArrayList<>();

  private final Path folder;
  private final Map<Path, ByteBuffer> stopped = new TreeMap<>();

  TwoHolders(Path folder) {
    this.folder = folder;
    nodes = new TestNodes(folder, 1_000_000).named(LEADER, AWAY, MEMBER).withValueFiles();
  }

  void create() throws IOException {
    startTerm();
    assertInstanceOf(SnapshotReply.Taken.class, nodes.get(MEMBER).node().snapshot().join());
    nodes.crash(AWAY, MEMBER, LEADER);
    startTerm();
    earlier.addFirst(files(MEMBER));
    nodes.crash(AWAY);
    put("order-1");
    assertInstanceOf(SnapshotReply.Taken.class, nodes.get(MEMBER).node().snapshot().join());
    put("order-2");
    nodes.crash(MEMBER, LEADER);
    for (String name : List.of(LEADER, AWAY, MEMBER)) {
      stopped.putAll(files(name));
      // The link keeps the mark's creation time, as the snapshot of a volume does.
      Files.createLink(link(name), RaftFiles.named(nodes.data(name), "flushed").getFirst());
    }
  }

  private void startTerm() throws IOException {
    nodes.heartbeatTimeout(Duration.ofMinutes(10)); // so that only the leader stands
    start(MEMBER);
    earlier.addFirst(files(MEMBER));
    start(AWAY);
    nodes.heartbeatTimeout(Duration.ofSeconds(2));
    start(LEADER);
    put("early");
    TestNodes.await("the member knows its peers", this::hasSettledIdentity);
  }

  private Path link(String name) {
    return folder.resolve(name + ".mark");
  }

  private boolean hasSettledIdentity() {
    try {
      String text = Files.readString(nodes.data(MEMBER).resolve("member.properties"));
      return Stream.of("joined=true", "peer.n1", "peer.n2").allMatch(text::contains);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void start(String... names) throws IOException {
    for (String name : names) {
      assertInstanceOf(LogStart.Ready.class, nodes.start(name, nodes.together()).start());
    }
  }

  void put(String key) {
    put(key, key.getBytes(StandardCharsets.UTF_8));
    long revision = revision(nodes.leader());
    TestNodes.await(
        "all have " + key,
        () -> nodes.names().stream().allMatch(name -> revision(name) == revision));
  }

  void put(String key, byte[] value) {
    Command put =
        new Command.Put(Key.of(key), Value.wrap(value), Command.NO_DEADLINE, Precondition.NONE);
    assertInstanceOf(
        AppendReply.Applied.class,
        nodes.get(nodes.leader()).node().append(new CommandBatch(1, List.of(put))).join());
  }

  long revision(String name) {
    return nodes.get(name).state().view().revision();
  }

  /** Returns the contents of the node's files, except for locks and unfinished files. */
  Map<Path, ByteBuffer> files(String name) throws IOException {
    return FileDamage.contents(nodes.data(name));
  }

  /** Stops all nodes, and gives them the files that they had after the last write. */
  void reset() throws IOException {
    close();
    for (String name : List.of(LEADER, AWAY, MEMBER)) {
      restore(name, stopped);
    }
  }

  /** Replaces the node's files as the rollback of its volume does. */
  void restore(String name, Map<Path, ByteBuffer> files) throws IOException {
    RaftFiles.remove(nodes.data(name));
    for (Map.Entry<Path, ByteBuffer> file : files.entrySet()) {
      Path path = file.getKey();
      if (path.startsWith(nodes.data(name))) {
        Files.createDirectories(Objects.requireNonNull(path.getParent()));
        if (path.endsWith("flushed")) {
          Files.createLink(path, link(name));
        }
        FileDamage.write(path, file.getValue());
      }
    }
  }

  @Override
  public void close() throws IOException {
    nodes.crash(nodes.names().toArray(String[]::new));
  }
}
