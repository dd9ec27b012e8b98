package io.raftkv.adapters.grpc.etcd.parity;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.etcd.AlarmRequest;
import io.raftkv.protocol.etcd.AuthUserChangePasswordRequest;
import io.raftkv.protocol.etcd.CampaignRequest;
import io.raftkv.protocol.etcd.CompactionRequest;
import io.raftkv.protocol.etcd.Compare;
import io.raftkv.protocol.etcd.HashKVRequest;
import io.raftkv.protocol.etcd.LeaderKey;
import io.raftkv.protocol.etcd.LeaseGrantRequest;
import io.raftkv.protocol.etcd.LockRequest;
import io.raftkv.protocol.etcd.Permission;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.TxnRequest;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The differences that the comparison leaves out. Each one must stand in the table of docs/etcd.md.
 */
final class KnownDifferences {
  /** The fields of which only the presence is compared, since each server has its own values. */
  private static final Set<String> OWN_VALUES =
      Set.of("cluster_id", "member_id", "raft_term", "token", "authRevision");

  private static final Set<Rpc> LOCKS =
      Set.of(Rpc.LOCK, Rpc.UNLOCK, Rpc.CAMPAIGN, Rpc.PROCLAIM, Rpc.LEADER, Rpc.RESIGN);

  private static final Pattern DENIED =
      Pattern.compile("etcdserver: (permission denied|invalid auth token|user name is empty)");
  private static final Pattern MALFORMED =
      Pattern.compile(
          ".*(provided|invalid sort|duplicate key|key not found|does not support|name not found).*");
  private static final Pattern MISSING = Pattern.compile(".*(key|lease) not found");

  private KnownDifferences() {}

  /** Returns whether a request, or a part of one, gets another answer on purpose. */
  static boolean concern(Message request) {
    return switch (request) {
      case RangeRequest range ->
          range.getSortOrderValue() == 0 && range.getSortTargetValue() != 0 && range.getLimit() > 0;
      case RequestOp part -> part.getRequestRange().getRevision() < 0;
      case Compare compare ->
          compare.getResult() == Compare.CompareResult.UNRECOGNIZED
              || compare.getTarget() == Compare.CompareTarget.UNRECOGNIZED;
      case TxnRequest txn ->
          hasUnnoticedOverlap(txn.getSuccessList()) || hasUnnoticedOverlap(txn.getFailureList());

      case LeaderKey leader -> leader.getRev() == 0 || leader.getLease() == 0;
      case HashKVRequest hash -> hash.getRevision() < 0;
      case AlarmRequest alarm ->
          alarm.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED
              || (alarm.getAction() == AlarmRequest.AlarmAction.ACTIVATE
                  && alarm.getAlarmValue() != 0);
      case Permission permission ->
          permission.getPermType() == Permission.Type.UNRECOGNIZED
              || !permission.getRangeEnd().equals(onlyEnd(permission.getKey()));
      case AuthUserChangePasswordRequest change ->
          change.getPassword().isEmpty() && !change.getHashedPassword().isEmpty(); // no real hash

      // For the id 0, each server draws another one.
      case LeaseGrantRequest grant ->
          grant.getID() == 0 || (grant.getTTL() > 31_536_000 && grant.getTTL() <= 9_000_000_000L);
      case LockRequest lock -> lock.getLease() == 0;
      case CampaignRequest campaign -> campaign.getLease() == 0;

      default -> false;
    };
  }

  /** Works as {@link #concern(Message)}, for differences that depend on the method or the user. */
  static boolean concern(Rpc rpc, Message request, String user) {
    if (rpc == Rpc.RANGE_STREAM
        && request instanceof RangeRequest range
        && (range.getSortTargetValue() == 0
            ? range.getSortOrder() == RangeRequest.SortOrder.DESCEND
            : range.getSortOrderValue() == 0)) {
      return true;
    }
    boolean startsBelowZero =
        request instanceof WatchCreateRequest watch && watch.getStartRevision() < 0;
    return switch (user) {
      case EtcdParityTest.LIMITED -> ranges(request).anyMatch(KeyRange::isEmpty);
      case EtcdParityTest.ANONYMOUS ->
          startsBelowZero || (rpc == Rpc.TXN && ranges(request).findAny().isEmpty());
      case EtcdParityTest.WRONG_TOKEN, EtcdParityTest.DELETED, EtcdParityTest.NEW_PASSWORD ->
          startsBelowZero || rpc == Rpc.AUTH_STATUS;
      default -> false;
    };
  }

  /** Returns all ranges of keys in a message, or in the value of a field. */
  private static Stream<KeyRange> ranges(Object value) {
    if (!(value instanceof Message message)) {
      return value instanceof List<?> list
          ? list.stream().flatMap(KnownDifferences::ranges)
          : Stream.empty();
    }
    Map<String, Object> fields = new HashMap<>();
    message.getAllFields().forEach((field, set) -> fields.put(field.getName(), set));
    return fields.get("key") instanceof ByteString key
        ? Stream.of(
            EtcdMessages.range(
                key, (ByteString) fields.getOrDefault("range_end", ByteString.EMPTY)))
        : ranges(List.copyOf(fields.values()));
  }

  /** Returns whether both servers have refused a request, each for another of its faults. */
  private static boolean nameOtherFaults(JsonObject theirs, JsonObject ours) {
    if (!theirs.has("message")
        || !ours.has("message")
        || theirs.get("message").equals(ours.get("message"))) {
      return false;
    }
    String first = theirs.get("message").getAsString();
    String second = ours.get("message").getAsString();
    return (MALFORMED.matcher(first).matches() && DENIED.matcher(second).matches())
        || (MISSING.matcher(first).matches()
            && second.matches(".*(key not found|required revision.*)"));
  }

  /**
   * Returns whether the answers differ on purpose, in a way that the request alone does not show.
   */
  static boolean explain(Rpc rpc, Message request, JsonObject theirs, JsonObject ours) {
    String error = String.valueOf(ours.get("message"));
    return switch (rpc) {
      case LOGIN ->
          error.contains("too many attempts")
              || (theirs.toString().contains("no password user") && ours.has("code"));
      // etcd answers with the hash that it has kept from a compaction at that revision, even 0.
      case HASH ->
          theirs.has("header")
              && (error.contains("compacted")
                  || !theirs.has("hash_revision")
                  || theirs.get("hash_revision").equals(ours.get("compact_revision")));
      case COMPACT ->
          ((CompactionRequest) request).getRevision() == 0
              && ours.has("header")
              && theirs.toString().contains("compacted");
      default -> nameOtherFaults(theirs, ours);
    };
  }

  /** Removes the leases of keys without values, for a request with {@code keys_only}. */
  static void removeLeases(JsonElement element) {
    if (element instanceof JsonObject object) {
      if (!object.has("value")) {
        object.remove("lease");
      }
      object.asMap().values().forEach(KnownDifferences::removeLeases);
    } else if (element instanceof JsonArray list) {
      list.forEach(KnownDifferences::removeLeases);
    }
  }

  /** Returns one end for each key, since etcd may repeat permissions that begin at the same key. */
  private static ByteString onlyEnd(ByteString key) {
    return RandomRequests.bytes(
        Map.of("a", "c", "c", "\0", "a\0", "a").getOrDefault(key.toStringUtf8(), ""));
  }

  /** Returns whether the branch may put and delete a key in a way that etcd does not refuse. */
  private static boolean hasUnnoticedOverlap(List<RequestOp> branch) {
    boolean isOpenEnded =
        flat(branch)
            .anyMatch(
                part ->
                    part.getRequestDeleteRange().getRangeEnd().equals(RandomRequests.bytes("\0")));
    List<RequestOp> laterNested = branch.stream().filter(RequestOp::hasRequestTxn).skip(1).toList();
    return flat(branch).anyMatch(RequestOp::hasRequestPut)
        && (isOpenEnded || flat(laterNested).anyMatch(RequestOp::hasRequestDeleteRange));
  }

  private static Stream<RequestOp> flat(List<RequestOp> branch) {
    return branch.stream()
        .flatMap(
            part ->
                part.hasRequestTxn()
                    ? Stream.concat(
                        flat(part.getRequestTxn().getSuccessList()),
                        flat(part.getRequestTxn().getFailureList()))
                    : Stream.of(part));
  }

  /** Returns the answer without what may differ. */
  static JsonObject comparable(Rpc rpc, JsonObject original) {
    JsonObject answer = original.deepCopy();
    maskOwnValues(answer);
    if (answer.remove("error") instanceof JsonObject ofStream) {
      answer.asMap().putAll(ofStream.asMap());
    }
    if (answer.has("code")) {
      if (LOCKS.contains(rpc)) {
        mask(answer, Set.of("code", "http"));
      }
      return answer;
    }
    switch (rpc) {
      case STATUS -> {
        mask(
            answer,
            Set.of(
                "dbSize",
                "dbSizeInUse",
                "dbSizeQuota",
                "leader",
                "raftIndex",
                "raftTerm",
                "raftAppliedIndex"));
        answer.remove("storageVersion"); // etcd sets it some seconds after its start
      }
      case HASH -> answer.remove("hash");
      case TIME_TO_LIVE -> {
        sort(answer, "keys");
        long left = answer.get("TTL").getAsLong();
        answer.addProperty("TTL", left < 0 ? left : Math.ceilDiv(left, 1_000));
      }
      case CAMPAIGN -> answer.getAsJsonObject("header").remove("revision");
      case LEASES -> sort(answer, "leases");
      case ROLE_GET -> sort(answer, "perm");
      default -> {}
    }
    return answer;
  }

  private static void maskOwnValues(JsonElement element) {
    if (element instanceof JsonObject object) {
      mask(object, OWN_VALUES);
      object.asMap().values().forEach(KnownDifferences::maskOwnValues);
    }
  }

  private static void mask(JsonObject object, Set<String> fields) {
    fields.stream().filter(object::has).forEach(field -> object.addProperty(field, "*"));
  }

  private static void sort(JsonObject answer, String field) {
    if (answer.get(field) instanceof JsonArray list) {
      list.asList().sort(Comparator.comparing(JsonElement::toString));
    }
  }
}
