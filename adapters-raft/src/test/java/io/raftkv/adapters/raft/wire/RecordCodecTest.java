package io.raftkv.adapters.raft.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.testkit.fuzz.Allocations;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The messages about shards can be written, and keep the shape that other versions know. */
final class RecordCodecTest {
  private static final RecordCodec<ShardRequest> QUESTIONS = new RecordCodec<>(ShardRequest.class);
  private static final RecordCodec<ShardResponse> ANSWERS = new RecordCodec<>(ShardResponse.class);
  private static final Path KEPT = Path.of("src/test/resources/wire");

  private final Set<String> shapes = new TreeSet<>();
  private final Set<Type> seen = new HashSet<>();

  static Stream<ShardRequest.Body> requests() {
    Command.Put put =
        new Command.Put(Key.of("k"), Value.of("v"), 1, new Precondition.RevisionIn(List.of(2L)), 3);
    return Stream.of(
        new ShardRequest.Execute(
            new RequestContext(null, 4, new RequestTrace("r", null, false)),
            new KvRequest.Batch(List.of(put), new RequestId("c", 5))),
        new ShardRequest.Propose(
            new Command.ShardOp(new ShardCommand.SetReplicas(1, Map.of("n1", "a:1", "n2", "b:2")))),
        new ShardRequest.PrepareAndRead(
            new TwoPhaseCommand.Prepare(new UUID(6, 7), 8, KeyRanges.ALL), List.of(9L)));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void aMessageArrivesWholeOrNotAtAll(ShardRequest.Body request) throws MalformedBytesException {
    ShardRequest shardRequest = new ShardRequest(3, request);
    byte[] bytes = QUESTIONS.encode(shardRequest);
    assertEquals(shardRequest, QUESTIONS.decode(ByteBuffer.wrap(bytes)));
    for (int length = 0; length < bytes.length; length++) {
      ByteBuffer beginning = ByteBuffer.wrap(bytes, 0, length);
      assertThrows(MalformedBytesException.class, () -> QUESTIONS.decode(beginning));
    }
  }

  /**
   * A rewrite only adds the bytes of new components: a message with an unknown name fails first.
   */
  @Test
  void keptMessagesAreWrittenByteForByte() throws Exception {
    Path file = KEPT.resolve("messages.hex");
    List<String> written = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      written.add(
          switch (decode(line)) {
            case ShardRequest request ->
                "request " + HexFormat.of().formatHex(QUESTIONS.encode(request));
            case Object response ->
                "response " + HexFormat.of().formatHex(ANSWERS.encode((ShardResponse) response));
          });
    }
    if (Boolean.getBoolean("raftkv.rewrite")) {
      Files.write(file, written);
    }
    assertIterableEquals(Files.readAllLines(file), written);
  }

  @Test
  void eachNameOnTheWireOccursInAKeptMessage() throws Exception {
    Set<Class<?>> missing = new HashSet<>(WireNames.ALL.keySet());
    for (String line : Files.readAllLines(KEPT.resolve("messages.hex"))) {
      removeClassesOf(decode(line), missing);
    }
    assertEquals(Set.of(), missing, "add a message with each of these to messages.hex");
  }

  @Test
  void readsTheMessagesOfAnEarlierRelease() throws Exception {
    Set<Class<?>> missing = new HashSet<>(WireNames.ALL.keySet());
    for (String line : Files.readAllLines(KEPT.resolve("messages-0.2.0.hex"))) {
      removeClassesOf(decode(line), missing);
    }
    assertEquals(177, WireNames.ALL.size() - missing.size(), "the records of that release");
  }

  /** Decodes a line of the kept messages: the direction, and the bytes as hexadecimal digits. */
  private static Object decode(String line) throws MalformedBytesException {
    ByteBuffer bytes =
        ByteBuffer.wrap(HexFormat.of().parseHex(line.substring(line.indexOf(' ') + 1)));
    return line.startsWith("request") ? QUESTIONS.decode(bytes) : ANSWERS.decode(bytes);
  }

  private static void removeClassesOf(Object value, Set<Class<?>> classes)
      throws ReflectiveOperationException {
    if (value instanceof Collection<?> elements) {
      for (Object element : elements) {
        removeClassesOf(element, classes);
      }
    } else if (value instanceof Record) {
      classes.remove(value.getClass());
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        removeClassesOf(component.getAccessor().invoke(value), classes);
      }
    }
  }

  /** The order of components is the format. Bytes alone do not show a swap of two of one type. */
  @Test
  void messagesKeepTheirShapes() throws IOException {
    walk(ShardRequest.class);
    walk(ShardResponse.class);
    Path file = KEPT.resolve("shapes.txt");
    for (String known : Files.readAllLines(file)) {
      assertTrue(
          shapes.stream().anyMatch(shape -> shape.startsWith(known)),
          "other versions rely on this; only add components at its end: " + known);
    }
    if (Boolean.getBoolean("raftkv.rewrite")) {
      Files.write(file, shapes);
    }
    assertEquals(List.copyOf(shapes), Files.readAllLines(file), "run with -Draftkv.rewrite=true");
  }

  /** Notes the shape of the type and of all that it contains. Fails if one has no codec. */
  private void walk(Type type) {
    if (!seen.add(type)) {
      return;
    }
    TypeCodec codec = TypeCodec.of(type);
    if (type instanceof ParameterizedType generic && codec instanceof SealedTypeCodec) {
      walk(generic.getRawType());
    } else if (type instanceof ParameterizedType generic) {
      Stream.of(generic.getActualTypeArguments()).forEach(this::walk);
    } else if (type instanceof Class<?> one && codec instanceof SealedTypeCodec) {
      Stream.of(one.getPermittedSubclasses()).forEach(this::walk);
    } else if (type instanceof Class<?> one && one.isEnum()) {
      Stream.of(one.getEnumConstants())
          .forEach(constant -> shapes.add(name(one) + " " + ((Enum<?>) constant).name() + ";"));
    } else if (type instanceof Class<?> one && (one.isRecord() || one == KeyEntry.class)) {
      Class<?> sent = one.isRecord() ? one : KeyEntryCodec.Components.class;
      StringBuilder shape = new StringBuilder(name(one)).append(':');
      for (RecordComponent component : sent.getRecordComponents()) {
        shape
            .append(' ')
            .append(name(component.getGenericType()))
            .append(' ')
            .append(component.getName())
            .append(';');
        walk(component.getGenericType());
      }
      shapes.add(shape.toString());
    }
  }

  private static String name(Type type) {
    return type.getTypeName().replaceAll("\\b[a-z]+\\.", "");
  }

  /** Returns a transaction with so many transactions within each other, as the codec writes it. */
  private static ByteBuffer nestedTransaction(int levels) {
    byte[] name = "\6Nested".getBytes(StandardCharsets.US_ASCII);
    ByteBuffer bytes =
        ByteBuffer.allocate(levels * (4 * Integer.BYTES + name.length) + Integer.BYTES);
    for (int i = 0; i < levels; i++) {
      bytes.putInt(bytes.remaining() - Integer.BYTES).putInt(0).putInt(1).put(name);
      bytes.putInt(bytes.remaining() - Integer.BYTES);
    }
    return bytes.putInt(0).flip();
  }

  @Test
  void recordsThatAreNestedTooDeeplyAreRefused() throws MalformedBytesException {
    RecordCodec<OrderedTransaction> codec = new RecordCodec<>(OrderedTransaction.class);
    assertEquals(1, codec.decode(nestedTransaction(100)).then().size());
    assertThrows(MalformedBytesException.class, () -> codec.decode(nestedTransaction(20_000)));
  }

  @Test
  void nestedListsAllocateNothingForTheCountsThatTheyClaim() {
    RecordCodec<OrderedTransaction> codec = new RecordCodec<>(OrderedTransaction.class);
    ByteBuffer bytes = nestedTransaction(20_000);
    int levelBytes = bytes.limit() / 20_000;
    for (int level = 0; level < 100; level++) {
      bytes.putInt(level * levelBytes + 2 * Integer.BYTES, bytes.limit() / 2);
    }
    Allocations allocations = new Allocations();
    assertThrows(MalformedBytesException.class, () -> codec.decode(bytes));
    assertTrue(allocations.bytes() < 50L * bytes.limit(), allocations.bytes() + " bytes");
  }

  @Test
  void aDurationThatOverflowsIsRefused() {
    ByteBuffer bytes =
        ByteBuffer.allocate(13).put((byte) 1).putLong(Long.MAX_VALUE).putInt(Integer.MAX_VALUE);
    assertThrows(
        MalformedBytesException.class,
        () -> new RecordCodec<>(Duration.class).decode(bytes.flip()));
  }
}
