package io.raftkv.system.chaos;

import io.raftkv.history.Reply;
import io.raftkv.system.chaos.KeyExchange.Ending;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to the deletion of all keys with a prefix, as replies for each key.
 *
 * @param deleted the replies to the deletion, in the order of the keys
 * @param previous the entries before the deletion as the replies to reads, in the order of the
 *     keys; empty if the response does not have them
 */
record PrefixDeletion(List<Reply> deleted, List<Reply> previous) {
  PrefixDeletion {
    deleted = List.copyOf(deleted);
    previous = List.copyOf(previous);
  }

  /**
   * Returns the deletion that the response describes, or null if the response contradicts itself.
   *
   * @param keys all keys that may exist with the prefix
   */
  static @Nullable PrefixDeletion of(NodeResponse response, List<String> keys) {
    try {
      if (response.status() != 200) {
        return null;
      }
      Fields fields = response.json();
      long count = fields.number("deleted");
      long revision = fields.number("revision");
      if (!fields.has("has_all_previous") || !fields.flag("has_all_previous")) {
        Boolean existed = count == 0 ? Boolean.FALSE : count == keys.size() ? Boolean.TRUE : null;
        List<Reply> each = keys.stream().<Reply>map(_ -> deleted(existed, revision)).toList();
        return count > keys.size() ? null : new PrefixDeletion(each, List.of());
      }
      Map<String, Fields> entries = new HashMap<>();
      for (Fields entry : fields.objects("previous")) {
        entries.put(entry.text("key"), entry);
      }
      if (entries.size() != count || !keys.containsAll(entries.keySet())) {
        return null;
      }
      List<Reply> deleted =
          keys.stream().map(k -> deleted(entries.containsKey(k), revision)).toList();
      return new PrefixDeletion(deleted, previous(entries, keys, revision));
    } catch (IOException e) {
      return null;
    }
  }

  /** Returns the outcome that the response states, if it describes this deletion. */
  static Ending ending(NodeResponse response, @Nullable PrefixDeletion deletion) {
    return deletion != null
        ? new Ending.Answered(deletion.deleted().getFirst())
        : response.status() == 503
            ? KeyExchange.unavailable(response)
            : new Ending.Unexpected(response);
  }

  private static Reply deleted(@Nullable Boolean existed, long revision) {
    return new Reply.Deleted(existed, revision);
  }

  private static List<Reply> previous(Map<String, Fields> entries, List<String> keys, long revision)
      throws IOException {
    long before = entries.isEmpty() ? revision : revision - 1;
    Reply[] replies = new Reply[keys.size()];
    for (int i = 0; i < replies.length; i++) {
      Fields entry = entries.get(keys.get(i));
      replies[i] =
          entry == null
              ? new Reply.Absent(before)
              : new Reply.Found(
                  value(entry), entry.number("version"), entry.number("mod_revision"), before);
    }
    return List.of(replies);
  }

  private static String value(Fields entry) throws IOException {
    byte[] value = Base64.getDecoder().decode(entry.text("value_base64"));
    return new String(value, StandardCharsets.UTF_8);
  }
}
