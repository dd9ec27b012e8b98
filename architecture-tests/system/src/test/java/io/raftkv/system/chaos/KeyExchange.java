package io.raftkv.system.chaos;

import io.raftkv.domain.command.Precondition;
import io.raftkv.history.Call;
import io.raftkv.history.Reply;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends the calls of a linearizability history as HTTP requests, and translates the responses into
 * replies.
 */
public final class KeyExchange {
  /** The codes with status 503 that promise that this request changed nothing, and never will. */
  private static final Set<String> REFUSALS =
      Set.of(
          "overloaded",
          "no_leader",
          "disk_full",
          "log_stalled",
          "log_failed",
          "timeout",
          "recovering",
          "removed",
          "diverged",
          "outdated",
          "upgrading",
          "shutting_down",
          "keys_moving",
          "too_many_clients");

  private static final String UNKNOWN = "outcome_unknown";

  private KeyExchange() {}

  /** Returns whether a response with this code promises that nothing was done. */
  public static boolean isRefusal(String code) {
    return REFUSALS.contains(code);
  }

  /** The outcome of a call. */
  public sealed interface Ending {
    /** The call was done, or its condition did not hold. */
    record Answered(Reply reply) implements Ending {}

    /** The call was not done, and never will be. */
    record Refused(String code) implements Ending {}

    /** The call may have been done, or may still be done later. */
    record Unknown(String why) implements Ending {}

    /** The contract does not allow the response. It is unknown whether the call was done. */
    record Unexpected(NodeResponse response) implements Ending {}
  }

  /**
   * Sends the call and returns its outcome.
   *
   * @param idempotencyKey the value of the header, or an empty text for none
   */
  public static Ending send(NodeClient client, String key, Call call, String idempotencyKey) {
    try {
      return ending(call, response(client, key, call, idempotencyKey));
    } catch (IOException e) {
      return failed(e);
    }
  }

  /** Returns the outcome of a request without a response. */
  static Ending failed(IOException e) {
    return NodeClient.neverSent(e)
        ? new Ending.Refused("not_connected")
        : new Ending.Unknown(e.getClass().getSimpleName());
  }

  /** Returns the outcome that a response with status 503 states. */
  static Ending unavailable(NodeResponse response) {
    return response.code().equals(UNKNOWN)
        ? new Ending.Unknown(UNKNOWN)
        : isRefusal(response.code())
            ? new Ending.Refused(response.code())
            : new Ending.Unexpected(response);
  }

  private static NodeResponse response(
      NodeClient client, String key, Call call, String idempotencyKey) throws IOException {
    String target = "/keys/" + key;
    return switch (call) {
      case Call.Read _ -> client.get(target);
      case Call.Put(String value, Precondition.VersionIs(long version)) ->
          compareAndSet(client, target, value, version, idempotencyKey);
      case Call.Put put ->
          client.call("PUT", target, put.value(), headers(put.precondition(), idempotencyKey));
      case Call.Delete delete ->
          client.call("DELETE", target, "", headers(delete.precondition(), idempotencyKey));
    };
  }

  private static NodeResponse compareAndSet(
      NodeClient client, String target, String value, long version, String idempotencyKey)
      throws IOException {
    return client.call(
        "POST",
        target + "/cas",
        "{\"expected_version\":" + version + ",\"new_value\":\"" + value + "\"}",
        headers(Precondition.NONE, idempotencyKey));
  }

  private static String[] headers(Precondition precondition, String idempotencyKey) {
    List<String> headers = new ArrayList<>();
    switch (precondition) {
      case Precondition.None _ -> {}
      case Precondition.Exists _ -> headers.addAll(List.of("If-Match", "*"));
      case Precondition.Absent _ -> headers.addAll(List.of("If-None-Match", "*"));
      case Precondition.RevisionIn in -> {
        headers.add("If-Match");
        headers.add(
            in.revisions().stream().map(tag -> "\"" + tag + "\"").collect(Collectors.joining(",")));
      }
      case Precondition.VersionIs _ ->
          throw new IllegalArgumentException("only /cas compares versions");
    }
    if (!idempotencyKey.isEmpty()) {
      headers.add("Idempotency-Key");
      headers.add(idempotencyKey);
    }
    return headers.toArray(String[]::new);
  }

  /** Returns the outcome that the response states for the call. */
  static Ending ending(Call call, NodeResponse response) {
    if (response.status() == 503) {
      return unavailable(response);
    }
    Reply reply =
        switch (call) {
          case Call.Read _ -> read(response);
          case Call.Put(_, Precondition.VersionIs _) -> compared(response);
          case Call.Put _ -> put(response);
          case Call.Delete _ -> deleted(response);
        };
    return reply == null ? new Ending.Unexpected(response) : new Ending.Answered(reply);
  }

  private static @Nullable Reply read(NodeResponse response) {
    return switch (response.status()) {
      case 200 ->
          new Reply.Found(
              response.body(), response.version(), response.revision(), response.storeRevision());
      case 404 ->
          response.code().equals("key_not_found")
              ? new Reply.Absent(response.storeRevision())
              : null;
      default -> null;
    };
  }

  private static @Nullable Reply put(NodeResponse response) {
    return switch (response.status()) {
      case 201 -> new Reply.Written(response.version(), response.revision());
      case 412 -> failed(response);
      default -> null;
    };
  }

  private static @Nullable Reply deleted(NodeResponse response) {
    return switch (response.status()) {
      case 204 -> new Reply.Deleted(null, Reply.NOT_STATED);
      case 412 -> failed(response);
      default -> null;
    };
  }

  private static @Nullable Reply compared(NodeResponse response) {
    try {
      return switch (response.status()) {
        case 200 -> new Reply.Written(response.json().number("version"), Reply.NOT_STATED);
        case 409 -> {
          if (!response.code().equals("version_mismatch")) {
            yield null;
          }
          long version = response.json().number("current_version");
          yield new Reply.Failed(version, version == 0 ? 0 : Reply.NOT_STATED);
        }
        default -> null;
      };
    } catch (IOException e) {
      return null;
    }
  }

  /**
   * Returns the reply to a failed condition. A response without a tag means that the key is absent.
   */
  private static Reply failed(NodeResponse response) {
    return response.revision() == NodeResponse.NOT_STATED
        ? new Reply.Failed(0, 0)
        : new Reply.Failed(Reply.NOT_STATED, response.revision());
  }
}
