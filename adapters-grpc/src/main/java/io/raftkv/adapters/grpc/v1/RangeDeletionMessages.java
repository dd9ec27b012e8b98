package io.raftkv.adapters.grpc.v1;

import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.protocol.v1.DeleteRangeRequest;
import io.raftkv.protocol.v1.DeleteRangeResponse;
import io.raftkv.protocol.v1.KeyRange;
import io.raftkv.protocol.v1.KeyValue;
import java.util.List;
import java.util.Map;

/** Conversion between the messages of {@code DeleteRange} and the store's types. */
final class RangeDeletionMessages {
  /** The most bytes of deleted keys and values in a response. */
  private static final int PREVIOUS_BYTES_MAX = 3 << 20;

  private RangeDeletionMessages() {}

  /**
   * Returns the deletion that the request describes.
   *
   * @throws CallException if the range is invalid, or has every key without the caller's
   *     confirmation
   */
  static RangeDeletion deletion(DeleteRangeRequest request, KvMessages messages) {
    checkConfirmed(request.getRange(), request.getAll());
    return new RangeDeletion(
        List.of(messages.range(request.getRange())),
        0,
        request.getPrevious() ? PREVIOUS_BYTES_MAX : 0);
  }

  /** Returns whether the range has every key of the store. */
  static boolean hasNoBounds(KeyRange range) {
    return switch (range.getKeysCase()) {
      case PREFIX -> range.getPrefix().isEmpty();
      case INTERVAL ->
          range.getInterval().getStart().isEmpty() && range.getInterval().getEnd().isEmpty();
      case KEY, KEYS_NOT_SET -> false;
    };
  }

  /**
   * Refuses to delete every key of the store without the caller's confirmation.
   *
   * @throws CallException if the range has no bounds
   */
  static void checkConfirmed(KeyRange range, boolean all) {
    if (!all && hasNoBounds(range)) {
      throw CallException.invalid(
          "invalid_request",
          "this range has every key of the store; set all to true to delete them all");
    }
  }

  /**
   * Returns the response to a complete deletion.
   *
   * @throws CallException if the deletion ended early
   */
  static DeleteRangeResponse response(RangeDeletionReply reply, KvMessages messages) {
    return switch (reply) {
      case RangeDeletionReply.Done done -> {
        DeleteRangeResponse.Builder response =
            DeleteRangeResponse.newBuilder().setRevision(done.revision()).setDeleted(done.keys());
        addPrevious(done, messages, response);
        yield response.build();
      }
      case RangeDeletionReply.Stopped(long keys, var why) ->
          throw new CallException(
              keys == 0 ? Problems.of(why) : partlyDone(keys, Problems.of(why)));
    };
  }

  /** Adds the deleted keys, as long as there is room for them. */
  private static void addPrevious(
      RangeDeletionReply.Done done, KvMessages messages, DeleteRangeResponse.Builder response) {
    long bytes = 0;
    for (KeyEntry entry : done.previous()) {
      KeyValue kv = messages.message(entry);
      bytes += kv.getSerializedSize();
      if (bytes > PREVIOUS_BYTES_MAX) {
        response.setPreviousIncomplete(true);
        return;
      }
      response.addPrevious(kv);
    }
    response.setPreviousIncomplete(!done.hasAllPrevious());
  }

  /** Returns a problem that, unlike its cause, does not promise that nothing was changed. */
  private static Problem partlyDone(long keys, Problem cause) {
    return new Problem(
        Problem.Kind.OUTCOME_UNKNOWN,
        "outcome_unknown",
        keys + " keys were deleted, but others may be left: " + cause.message(),
        cause.remedy(),
        Map.of("deleted", Long.toString(keys)));
  }
}
