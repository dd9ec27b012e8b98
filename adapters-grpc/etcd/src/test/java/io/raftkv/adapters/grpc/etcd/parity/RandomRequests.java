package io.raftkv.adapters.grpc.etcd.parity;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.raftkv.protocol.etcd.CampaignRequest;
import io.raftkv.protocol.etcd.Compare;
import io.raftkv.protocol.etcd.LeaderKey;
import io.raftkv.protocol.etcd.LockRequest;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.UnlockRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;

/** Makes random requests from their descriptors, so that every field gets usual and odd values. */
final class RandomRequests {
  static final String PASSWORD = "secret";

  private static final List<Long> EDGES =
      List.of(
          Long.MIN_VALUE,
          Long.MIN_VALUE + 1,
          -(1L << 32),
          -2L,
          -1L,
          0L,
          1L,
          2L,
          (1L << 31) - 1,
          1L << 31,
          1L << 32,
          (1L << 32) + 1,
          9_000_000_001L,
          (1L << 53) + 1,
          Long.MAX_VALUE - 1,
          Long.MAX_VALUE);
  private static final List<Rpc> WEIGHTED =
      Stream.of(Rpc.values())
          .flatMap(rpc -> Collections.nCopies(rpc.weight, rpc).stream())
          .toList();

  /** The store's newest revision. */
  long revision = 1;

  /** The leader that the last successful campaign has returned. */
  LeaderKey leader = LeaderKey.newBuilder().setKey(bytes("e/4")).setLease(4).setRev(1).build();

  private final Random random;

  RandomRequests(Random random) {
    this.random = random;
  }

  Rpc rpc() {
    return WEIGHTED.get(random.nextInt(WEIGHTED.size()));
  }

  /** Returns a request whose answer is not meant to differ. */
  Message next(Message.Builder type) {
    return next(type, 0);
  }

  private Message next(Message.Builder builder, int depth) {
    Message made;
    do {
      builder.clear();
      made = fill(builder, depth).build();
    } while (KnownDifferences.concern(made));
    return made;
  }

  private Message.Builder fill(Message.Builder builder, int depth) {
    List<FieldDescriptor> fields = builder.getDescriptorForType().getFields();
    if (builder instanceof RequestOp.Builder) {
      fields =
          chance(1) ? List.of() : List.of(fields.get(oneOf(0, 0, 0, 1, 1, 2, depth < 5 ? 3 : 0)));
    }
    for (FieldDescriptor field : fields) {
      if (field.isRepeated()) {
        for (int left = oneOf(0, 0, 1, 1, 2, 3); left > 0; left--) {
          builder.addRepeatedField(field, value(builder, field, depth));
        }
      } else if (builder instanceof RequestOp.Builder || chance(percentSet(builder, field))) {
        builder.setField(field, value(builder, field, depth));
      }
    }
    // A lock has only one possible lease, since a request that waits would stop the test.
    return switch (builder) {
      case LockRequest.Builder lock -> lock.setName(bytes("l")).setLease(oneOf(3, 3, 3, 9, -9));
      case CampaignRequest.Builder campaign ->
          campaign.setName(bytes("e")).setLease(oneOf(4, 4, 4, 9, -9));
      case UnlockRequest.Builder unlock when chance(70) -> unlock.setKey(bytes("l/3"));
      default -> builder;
    };
  }

  /** Returns a copy of the request for each edge value in each of its numbers, nested ones too. */
  static List<Message> withEdges(Message request) {
    List<Message> all = new ArrayList<>();
    for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
      Object value = request.getField(field);
      if (value instanceof Long
          && (field.getContainingOneof() == null || request.hasField(field))) {
        EDGES.forEach(edge -> all.add(request.toBuilder().setField(field, edge).build()));
      } else if (value instanceof Message inner && request.hasField(field)) {
        withEdges(inner).forEach(one -> all.add(request.toBuilder().setField(field, one).build()));
      } else if (value instanceof List<?> list
          && !list.isEmpty()
          && list.getFirst() instanceof Message first) {
        withEdges(first)
            .forEach(one -> all.add(request.toBuilder().setRepeatedField(field, 0, one).build()));
      }
    }
    all.removeIf(KnownDifferences::concern);
    return all;
  }

  private static int percentSet(Message.Builder builder, FieldDescriptor field) {
    if (builder instanceof Compare.Builder compare && field.getContainingOneof() != null) {
      return field.getName().toUpperCase(Locale.ROOT).startsWith(compare.getTarget().name())
          ? 80
          : 3;
    }
    return switch (field.getName()) {
      case "key" -> 99;
      case "name", "user", "role", "password", "perm", "leader", "ID", "TTL" -> 95;
      case "value", "result", "target", "permType" -> 75;
      case "range_end", "revision", "start_revision", "prev_kv", "keys" -> 45;
      case "lease", "limit", "sort_order", "sort_target", "serializable", "watch_id" -> 25;
      case "progress_notify" -> 0; // depends on time
      default -> 6;
    };
  }

  private Object value(Message.Builder builder, FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case BOOLEAN -> true;
      case LONG -> number(field.getName());
      case BYTE_STRING -> bytes(text(field.getName()));
      case STRING ->
          field.getName().equals("password")
              ? oneOf(PASSWORD, PASSWORD, "other")
              : oneOf("ann", "ann", "system:node:a", "a+b=c");
      case ENUM ->
          field
              .getEnumType()
              .findValueByNumberCreatingIfUnknown(
                  chance(2) ? 9 : random.nextInt(field.getEnumType().getValues().size()));
      case MESSAGE ->
          field.getName().equals("leader")
              ? leader.toBuilder().setRev(leader.getRev() + oneOf(0, 0, 0, 1)).build()
              : next(builder.newBuilderForField(field), depth + 1);
      case INT, FLOAT, DOUBLE -> throw new IllegalArgumentException("no values for " + field);
    };
  }

  private long number(String field) {
    if (chance(8)) {
      return EDGES.get(random.nextInt(EDGES.size()));
    }
    return switch (field) {
      case "ID" -> oneOf(1, -2, 3, 4);
      case "lease" -> oneOf(1, -2);
      case "TTL" -> oneOf(0, 1_000, 5_000, 31_536_000);
      case "limit", "version", "watch_id" -> oneOf(1, 2, 3);
      default -> revision + 1 - random.nextInt(oneOf(4, 12, 40));
    };
  }

  /** Returns one of few texts. Among more than 12 keys, etcd would sort equal ones in any order. */
  private String text(String field) {
    return switch (field) {
      case "key" -> oneOf("a", "a", "a\0", "b", "b", "c", "\0", "\377");
      case "range_end" -> oneOf("\0", "\0", "a", "b", "c", "d", "\377\377");
      case "name" -> oneOf("e", "e", "l");
      default -> oneOf("x", "y", "xy", "\0", "\377");
    };
  }

  static ByteString bytes(String text) {
    return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  @SafeVarargs
  private <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
