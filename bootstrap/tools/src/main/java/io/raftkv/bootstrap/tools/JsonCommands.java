package io.raftkv.bootstrap.tools;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Comparison.Operand;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.ShardCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Writes commands, and their parts, as fields of JSON objects. */
final class JsonCommands {
  private final JsonGenerator json;
  private final boolean values;

  /**
   * Creates a writer.
   *
   * @param values whether to write values, not only their sizes
   */
  JsonCommands(JsonGenerator json, boolean values) {
    this.json = json;
    this.values = values;
  }

  static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }

  void command(Command command) throws IOException {
    switch (command) {
      case Command.Put(Key key, Value value, long deadline, Precondition condition, long lease) -> {
        json.writeStringField("type", "put");
        key(key);
        value(value);
        deadline(deadline);
        lease(lease);
        condition(condition);
      }
      case Command.Delete(Key key, Precondition condition) -> {
        json.writeStringField("type", "delete");
        key(key);
        condition(condition);
      }
      case Command.SetDeadline(Key key, long deadline) -> {
        json.writeStringField("type", "set_deadline");
        key(key);
        deadline(deadline);
      }
      case Command.Idempotent(RequestId id, Command once, _) -> {
        json.writeStringField("request_client", id.client());
        json.writeNumberField("request_sequence", id.sequence());
        command(once);
      }
      case Command.Authenticated(AuthContext authority, Command by) -> {
        json.writeStringField("user_id", authority.actor().userId().toString());
        command(by);
      }
      case Command.ChangeAccess(AccessChange change) -> {
        json.writeStringField("type", "change_access");
        json.writeStringField("change", AccessText.kind(change));
        json.writeStringField("object", AccessText.object(change));
      }
      case Command.Batch(List<Command.Change> changes) -> {
        json.writeStringField("type", "batch");
        changes("changes", changes);
      }
      case Command.Txn txn -> txn(txn);
      case Command.Internal own -> own(own);
      case Command.GrantLease(long id, long timeToLive, LeaseOwner owner) -> {
        json.writeStringField("type", "grant_lease");
        lease(id);
        json.writeNumberField("ttl_ms", timeToLive);
        owner(owner);
      }
      case Command.RevokeLease(long id) -> {
        json.writeStringField("type", "revoke_lease");
        lease(id);
      }
      case Command.DeleteRange delete -> deleteRange(delete);
      case Command.Compact(long revision) -> number("compact", "revision", revision);
      case Command.BumpRevision(long above) -> number("leap_ahead", "above", above);
      case Command.OrderedTxn txn -> {
        json.writeStringField("type", "ordered_txn");
        branches(txn.branches());
      }
    }
  }

  private void number(String type, String field, long value) throws IOException {
    json.writeStringField("type", type);
    json.writeNumberField(field, value);
  }

  private void txn(Command.Txn txn) throws IOException {
    json.writeStringField("type", "txn");
    json.writeArrayFieldStart("compare");
    for (Comparison comparison : txn.comparisons()) {
      comparison(comparison);
    }
    json.writeEndArray();
    changes("then", txn.then());
    changes("otherwise", txn.otherwise());
  }

  private void deleteRange(Command.DeleteRange delete) throws IOException {
    json.writeStringField("type", "delete_range");
    json.writeArrayFieldStart("ranges");
    for (KeyRange range : delete.ranges()) {
      json.writeStartObject();
      range(range);
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeBooleanField("whole", delete.whole());
    json.writeNumberField("keys_at_most", delete.keysAtMost());
  }

  private void own(Command.Internal command) throws IOException {
    switch (command) {
      case Command.Expire(List<Command.ExpiredKey> lapsed) -> {
        json.writeStringField("type", "expire");
        json.writeArrayFieldStart("lapsed");
        for (Command.ExpiredKey one : lapsed) {
          json.writeStartObject();
          key(one.key());
          json.writeNumberField("revision", one.revision());
          json.writeEndObject();
        }
        json.writeEndArray();
      }
      case Command.SetStoreId(long id) -> {
        json.writeStringField("type", "name_store");
        json.writeStringField("id", HexFormat.of().toHexDigits(id));
      }
      case Command.TwoPhaseOp(TwoPhaseCommand step) -> {
        json.writeStringField("type", "claim_step");
        json.writeStringField("step", ShardText.kind(step));
        json.writeStringField("object", ShardText.object(step));
      }
      case Command.ShardOp(ShardCommand step) -> {
        json.writeStringField("type", "shard_step");
        json.writeStringField("step", ShardText.kind(step));
        json.writeStringField("object", ShardText.object(step));
      }
      case Command.EndLeases(long term, List<Command.OverdueLease> leases) -> {
        json.writeStringField("type", "end_leases");
        json.writeNumberField("term", term);
        json.writeArrayFieldStart("leases");
        for (Command.OverdueLease one : leases) {
          json.writeString(HexFormat.of().toHexDigits(one.id()));
        }
        json.writeEndArray();
      }
    }
  }

  /** Writes the lease as text, since a number of 64 bits is too long for many programs. */
  void lease(long id) throws IOException {
    if (id != Command.NO_LEASE) {
      json.writeStringField("lease", HexFormat.of().toHexDigits(id));
    }
  }

  private void changes(String name, List<Command.Change> changes) throws IOException {
    json.writeArrayFieldStart(name);
    for (Command.Change change : changes) {
      json.writeStartObject();
      command(change);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void comparison(Comparison comparison) throws IOException {
    json.writeStartObject();
    key(comparison.key());
    test(comparison.relation(), comparison.operand());
    json.writeEndObject();
  }

  private void test(Comparison.Relation relation, Operand operand) throws IOException {
    json.writeStringField("relation", relation.name().toLowerCase(Locale.ROOT));
    switch (operand) {
      case Operand.Version(long version) -> json.writeNumberField("version", version);
      case Operand.CreateRevision(long made) -> json.writeNumberField("create_revision", made);
      case Operand.ModRevision(long written) -> json.writeNumberField("mod_revision", written);
      case Operand.Content(Value value) -> value(value);
      case Operand.Lease(long lease) ->
          json.writeStringField("lease", HexFormat.of().toHexDigits(lease));
    }
  }

  private void branches(TxnTree branches) throws IOException {
    json.writeArrayFieldStart("compare");
    for (TxnTree.Condition condition : branches.conditions()) {
      json.writeStartObject();
      range(condition.range());
      test(condition.relation(), condition.operand());
      json.writeEndObject();
    }
    json.writeEndArray();
    steps("then", branches.then());
    steps("otherwise", branches.otherwise());
  }

  private void steps(String name, List<TxnTree.Step> steps) throws IOException {
    json.writeArrayFieldStart(name);
    for (TxnTree.Step step : steps) {
      json.writeStartObject();
      switch (step) {
        case TxnTree.Write.Put(Command.Put put) -> command(put);
        case TxnTree.Write.Rewrite(Key key, Value value, TxnTree.Lifetime lifetime) -> {
          json.writeStringField("type", "rewrite");
          key(key);
          if (value != null) {
            value(value);
          }
          if (lifetime != null) {
            deadline(lifetime.deadlineMillis());
            lease(lifetime.lease());
          }
        }
        case TxnTree.Write.Delete(KeyRange range) -> {
          json.writeStringField("type", "delete");
          range(range);
        }
        case TxnTree.Step.Nested(TxnTree inner) -> {
          json.writeStringField("type", "txn");
          branches(inner);
        }
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void range(KeyRange range) throws IOException {
    Key from = range.from();
    Key to = range.to();
    if (from != null) {
      bytes(range.fromInclusive() ? "from" : "after", from.asReadOnlyBuffer());
    }
    if (to != null) {
      bytes(range.toInclusive() ? "to" : "before", to.asReadOnlyBuffer());
    }
  }

  /** Writes the owner of a lease. It has the root as its key, unless its users have no root. */
  void owner(@Nullable LeaseOwner owner) throws IOException {
    if (owner != null) {
      json.writeObjectFieldStart("owner");
      if (owner.root() != null) {
        key(owner.root());
      }
      json.writeEndObject();
    }
  }

  void key(Key key) throws IOException {
    bytes("key", key.asReadOnlyBuffer());
    json.writeNumberField("key_bytes", key.size());
  }

  void value(Value value) throws IOException {
    if (values) {
      bytes("value", value.asReadOnlyBuffer());
    }
    json.writeNumberField("value_bytes", value.size());
  }

  /** Writes bytes as text if they are UTF-8, otherwise as {@code NAME_base64}. */
  private void bytes(String name, ByteBuffer bytes) throws IOException {
    try {
      json.writeStringField(
          name, StandardCharsets.UTF_8.newDecoder().decode(bytes.duplicate()).toString());
    } catch (CharacterCodingException binary) {
      byte[] copy = new byte[bytes.remaining()];
      bytes.duplicate().get(copy);
      json.writeStringField(name + "_base64", Base64.getEncoder().encodeToString(copy));
    }
  }

  void deadline(long millis) throws IOException {
    if (millis == Command.NO_DEADLINE) {
      json.writeNullField("deadline");
    } else {
      json.writeStringField("deadline", time(millis));
    }
  }

  private void condition(Precondition condition) throws IOException {
    switch (condition) {
      case Precondition.None _ -> {}
      case Precondition.Exists _ -> json.writeStringField("if", "exists");
      case Precondition.Absent _ -> json.writeStringField("if", "absent");
      case Precondition.VersionIs(long version) -> {
        json.writeStringField("if", "version");
        json.writeNumberField("if_version", version);
      }
      case Precondition.RevisionIn(List<Long> revisions) -> {
        json.writeStringField("if", "revision");
        json.writeArrayFieldStart("if_revisions");
        for (long revision : revisions) {
          json.writeNumber(revision);
        }
        json.writeEndArray();
      }
    }
  }
}
