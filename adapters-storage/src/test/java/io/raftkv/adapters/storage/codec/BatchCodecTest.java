package io.raftkv.adapters.storage.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.application.port.NewerFormatException;
import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.OldestRelease;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.KeyDigest;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.Privileges;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.Tenancy;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class BatchCodecTest {
  private final SplittableRandom random = new SplittableRandom(20_261);

  static byte[] encode(CommandBatch batch) {
    ByteBuffer out = ByteBuffer.allocate(BatchEncoder.size(batch));
    BatchEncoder.encode(batch, out);
    assertFalse(out.hasRemaining(), "size() says what encode() writes");
    return out.array();
  }

  @Test
  void decodeReturnsTheEncodedBatch() throws MalformedBatchException, NewerFormatException {
    for (int i = 0; i < 2_000; i++) {
      CommandBatch batch = randomBatch();
      assertEquals(batch, BatchDecoder.decode(ByteBuffer.wrap(encode(batch))));
    }
  }

  private static int format(Command command) {
    return encode(new CommandBatch(1, List.of(command)))[0];
  }

  /** Replacement characters would make the text too long to be written again. */
  @Test
  void textThatIsNotUtf8IsMalformed() {
    Command delete = new Command.ChangeAccess(new AccessChange.DeleteRole("r".repeat(100)));
    byte[] bytes = encode(new CommandBatch(1, List.of(delete)));
    Arrays.fill(bytes, bytes.length - 100, bytes.length, (byte) 0xFF);
    assertThrows(MalformedBatchException.class, () -> BatchDecoder.decode(ByteBuffer.wrap(bytes)));
  }

  @Test
  void truncatedOrExtendedBatchIsMalformed() {
    for (int i = 0; i < 50; i++) {
      byte[] bytes = encode(randomBatch());
      for (int length = 0; length < bytes.length; length++) {
        ByteBuffer cut = ByteBuffer.wrap(Arrays.copyOf(bytes, length));
        assertThrows(MalformedBatchException.class, () -> BatchDecoder.decode(cut));
      }
      ByteBuffer longer = ByteBuffer.wrap(Arrays.copyOf(bytes, bytes.length + 1));
      assertThrows(MalformedBatchException.class, () -> BatchDecoder.decode(longer));
    }
  }

  static Stream<CommandBatch> randomBatches() {
    return Stream.generate(new BatchCodecTest()::randomBatch);
  }

  private CommandBatch randomBatch() {
    List<Command> commands = new ArrayList<>();
    for (int i = random.nextInt(1, 5); i > 0; i--) {
      commands.add(
          switch (random.nextInt(17)) {
            case 10 -> new Command.GrantLease(lease(), lease(), owner());
            case 11 -> new Command.RevokeLease(lease());
            case 12 ->
                new Command.EndLeases(
                    random.nextLong(), List.of(new Command.OverdueLease(lease(), lease())));
            case 13 -> new Command.Compact(random.nextLong(Long.MAX_VALUE));
            case 14 -> new Command.OrderedTxn(branches(3), random.nextInt());
            case 15 -> deleteRange();
            case 16 -> new Command.BumpRevision(random.nextLong(Command.BumpRevision.ABOVE_MAX));
            case 8 -> txn();
            case 9 -> new Command.SetStoreId(random.nextLong(1, Long.MAX_VALUE));
            case 5 -> new Command.Idempotent(id(), change(), null);
            case 6 -> new Command.Authenticated(authContext(), by());
            case 7 -> new Command.ChangeAccess(accessChange());
            case 0 -> new Command.SetDeadline(key(), random.nextLong());
            case 1 -> new Command.Expire(List.of(new Command.ExpiredKey(key(), random.nextLong())));
            case 2 -> new Command.Batch(List.of(change(), change(), change()));
            default -> change();
          });
    }
    return new CommandBatch(random.nextLong(), commands);
  }

  private long lease() {
    return random.nextLong(1, Long.MAX_VALUE);
  }

  private Command deleteRange() {
    List<KeyRange> ranges = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      ranges.add(range());
    }
    return new Command.DeleteRange(
        ranges,
        random.nextInt(1, Integer.MAX_VALUE),
        random.nextLong(Long.MAX_VALUE),
        random.nextBoolean(),
        random.nextLong(Long.MAX_VALUE));
  }

  private TxnTree branches(int depth) {
    List<TxnTree.Condition> conditions = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      conditions.add(new TxnTree.Condition(range(), relation(), operand()));
    }
    return new TxnTree(conditions, steps(depth), steps(depth));
  }

  private List<TxnTree.Step> steps(int depth) {
    List<TxnTree.Step> steps = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      steps.add(
          switch (random.nextInt(depth == 0 ? 3 : 4)) {
            case 0 ->
                new TxnTree.Write.Rewrite(
                    key(),
                    random.nextBoolean() ? null : Value.wrap(bytes(0, 9)),
                    random.nextBoolean()
                        ? null
                        : new TxnTree.Lifetime(random.nextLong(), random.nextLong(1L << 62)));
            case 1 -> new TxnTree.Write.Delete(range());
            case 2 ->
                new TxnTree.Write.Put(
                    new Command.Put(
                        key(), Value.wrap(bytes(0, 9)), random.nextLong(), Precondition.NONE));
            default -> new TxnTree.Step.Nested(branches(depth - 1));
          });
    }
    return steps;
  }

  private KeyRange range() {
    return random.nextInt(4) == 0
        ? KeyRange.of(key())
        : new KeyRange(
            random.nextBoolean() ? key() : null,
            random.nextBoolean(),
            random.nextBoolean() ? key() : null,
            random.nextBoolean());
  }

  @Test
  void batchHasTheNewestFormatOfItsCommands() {
    Command first = new Command.GrantLease(7, 8, LeaseOwner.NO_ROOT);
    Command later =
        new Command.Authenticated(
            authContext(), new Command.Idempotent(new RequestId("c", 1, 7), deleteRange(), null));
    assertEquals(OldestRelease.FORMAT, format(first));
    assertEquals(BatchFormat.THIRTEENTH, encode(new CommandBatch(1, List.of(first, later)))[0]);
  }

  private Command by() {
    return switch (random.nextInt(5)) {
      case 3 -> new Command.RevokeLease(lease());
      case 4 -> new Command.Idempotent(id(), deleteRange(), null);
      case 0 -> new Command.Idempotent(id(), random.nextBoolean() ? change() : txn(), null);
      case 1 -> new Command.ChangeAccess(accessChange());
      default -> change();
    };
  }

  private Command.Txn txn() {
    List<Comparison> comparisons = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      comparisons.add(new Comparison(key(), relation(), operand()));
    }
    return new Command.Txn(comparisons, changes(), changes());
  }

  private List<Command.Change> changes() {
    List<Command.Change> changes = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      changes.add(
          random.nextBoolean()
              ? new Command.Delete(key(), Precondition.NONE)
              : new Command.Put(key(), Value.of("v" + i), random.nextLong(), Precondition.NONE));
    }
    return changes;
  }

  private Comparison.Relation relation() {
    Comparison.Relation[] relations = Comparison.Relation.values();
    return relations[random.nextInt(relations.length)];
  }

  private Comparison.Operand operand() {
    return switch (random.nextInt(5)) {
      case 0 -> new Comparison.Operand.Version(random.nextLong());
      case 1 -> new Comparison.Operand.CreateRevision(random.nextLong());
      case 2 -> new Comparison.Operand.ModRevision(random.nextLong());
      case 3 -> new Comparison.Operand.Lease(random.nextLong(9));
      default -> new Comparison.Operand.Content(Value.of("c" + random.nextInt(99)));
    };
  }

  private AuthContext authContext() {
    Credential credential =
        switch (random.nextInt(3)) {
          case 0 -> new Credential.Key(uuid());
          case 1 -> new Credential.Token(uuid(), random.nextLong());
          default -> new Credential.Certificate();
        };
    return new AuthContext(new Actor(uuid(), credential), random.nextLong());
  }

  private AccessChange accessChange() {
    return switch (random.nextInt(21)) {
      case 20 -> new AccessChange.UpdateUser(uuid(), privileges(), privileges(), random.nextLong());
      case 0 -> new AccessChange.CreateFirstAdmin(user(), random.nextBoolean() ? null : apiKey());
      case 1 -> new AccessChange.AddUser(user());
      case 2 -> new AccessChange.DeleteUser(uuid());
      case 3 -> new AccessChange.SetRole(uuid(), role(), random.nextLong());
      case 4 -> new AccessChange.SetScope(uuid(), scope(), random.nextLong());
      case 5 -> new AccessChange.SetDisabled(uuid(), random.nextBoolean(), random.nextLong());
      case 6 ->
          new AccessChange.SetPassword(uuid(), "$2b$hash", random.nextLong(), random.nextLong());
      case 7 -> new AccessChange.AddKey(apiKey());
      case 8 -> new AccessChange.DeleteKey(uuid());
      case 10 -> new AccessChange.ResetAdmin(user());
      case 12 ->
          new AccessChange.AddRole(new NamedRole("app", List.of(permission("a"), permission("b"))));
      case 13 -> new AccessChange.DeleteRole("app");
      case 14 -> new AccessChange.GrantPermission("app", permission("a"));
      case 15 -> new AccessChange.RevokePermission("app", permission("a").range());
      case 16 -> new AccessChange.GrantRole(uuid(), "app", random.nextLong());
      case 17 -> new AccessChange.RevokeRole(uuid(), "app", random.nextLong());
      case 18 -> new AccessChange.EnableAuth(new AuthEnabled("s".repeat(43)));
      case 19 -> new AccessChange.DisableAuth();
      case 9 -> new AccessChange.Revoke(new RevokedToken(uuid(), uuid(), random.nextLong(99)));
      default ->
          new AccessChange.RecordKeyUse(
              List.of(
                  new AccessChange.Use(uuid(), random.nextLong()),
                  new AccessChange.Use(uuid(), random.nextLong())));
    };
  }

  private Permission permission(String from) {
    KeyRange range =
        switch (random.nextInt(3)) {
          case 0 -> KeyRange.of(Key.of(from));
          case 1 -> KeyRange.ALL.from(Key.of(from), true);
          default -> new KeyRange(Key.of(from), true, Key.of(from + "z"), false);
        };
    return new Permission(Permission.Type.of(random.nextInt(1, 4)), range);
  }

  private User user() {
    Role role = role();
    return new User(
        uuid(),
        "name-" + random.nextInt(99),
        random.nextBoolean() ? "" : "$2b$hash",
        role,
        role == Role.ADMIN ? Scope.ALL : scope(),
        random.nextBoolean(),
        random.nextBoolean(),
        random.nextLong(99),
        random.nextLong(99),
        random.nextLong(99, 199));
  }

  private ApiKey apiKey() {
    Role role = role();
    byte[] digest = new byte[KeyDigest.BYTES];
    random.nextBytes(digest);
    return new ApiKey(
        uuid(),
        KeyDigest.wrap(digest),
        uuid(),
        "schlüssel " + random.nextInt(99),
        role,
        role == Role.ADMIN ? Scope.ALL : scope(),
        random.nextLong(99),
        random.nextLong(99),
        random.nextLong(99));
  }

  private Role role() {
    return Role.ofLevel(random.nextInt(1, 4));
  }

  private Privileges privileges() {
    return new Privileges(role(), scope(), List.of("b", "a"), random.nextBoolean());
  }

  private Tenancy.Start start() {
    return new Tenancy.Start(
        KeyRange.prefix(key().toByteArray()), random.nextLong(), random.nextBoolean());
  }

  private Scope scope() {
    return switch (random.nextInt(5)) {
      case 4 ->
          Scope.rootedAt(key())
              .withTenancy(new Tenancy(uuid(), random.nextLong(), List.of(start(), start())));
      case 0 -> Scope.ALL;
      case 1 -> Scope.NONE;
      case 2 -> Scope.rootedAt(key());
      default -> Scope.of(List.of(key(), key()));
    };
  }

  private @Nullable LeaseOwner owner() {
    return random.nextBoolean()
        ? null
        : new LeaseOwner(scope().root(), random.nextBoolean() ? null : uuid());
  }

  private UUID uuid() {
    return new UUID(random.nextLong(), random.nextLong());
  }

  private Command.Change change() {
    return random.nextBoolean()
        ? new Command.Delete(key(), precondition())
        : new Command.Put(
            key(),
            Value.wrap(bytes(0, 100)),
            random.nextLong(),
            precondition(),
            random.nextBoolean() ? Command.NO_LEASE : lease());
  }

  private RequestId id() {
    return new RequestId("client-" + random.nextInt(100), random.nextLong(1, Long.MAX_VALUE));
  }

  private Precondition precondition() {
    return switch (random.nextInt(5)) {
      case 0 -> new Precondition.Exists();
      case 1 -> new Precondition.Absent();
      case 2 -> new Precondition.VersionIs(random.nextLong());
      case 3 -> new Precondition.RevisionIn(List.of(random.nextLong(), random.nextLong()));
      default -> Precondition.NONE;
    };
  }

  private Key key() {
    return Key.wrap(bytes(1, 40));
  }

  private byte[] bytes(int from, int to) {
    byte[] bytes = new byte[random.nextInt(from, to)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) random.nextInt();
    }
    return bytes;
  }
}
