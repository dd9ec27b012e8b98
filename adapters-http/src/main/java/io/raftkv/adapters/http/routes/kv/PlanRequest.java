package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.plan.CopyTarget;
import io.raftkv.application.plan.Cursor;
import io.raftkv.application.plan.ImportTarget;
import io.raftkv.application.plan.Steps;
import io.raftkv.application.plan.Target;
import io.raftkv.application.undo.Diff;
import io.raftkv.application.undo.UndoTarget;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The body of {@code POST /plan}. All methods throw {@link RequestException} for a wrong one. */
record PlanRequest(HttpCall call, JsonNode body) {
  /** The fields of each kind of target, by the field that names the kind. */
  private static final Map<String, List<String>> TARGETS =
      new TreeMap<>(
          Map.of(
              "since", List.of("keep_created"),
              "revision", List.of("keep_created"),
              "change", List.of(),
              "copy_of", List.of("copy_of_base64", "rename"),
              "entries",
                  List.of("more_entries", "delete", "keep_hidden", "overwrite", "if_state")));

  private static final List<String> COMMON_FIELDS =
      List.of(
          "prefix",
          "prefix_base64",
          "cursor",
          "values",
          "new_values",
          "with_leases",
          "ignore_quota",
          "compare_only");

  private static final Set<String> ENTRY_FIELDS =
      Set.of("key", "key_base64", "value", "value_base64", "ttl", "list", "absent");

  boolean flag(String name) {
    return RequestParser.flag(body, name);
  }

  @Nullable String text(String name) {
    return RequestParser.text(body, name);
  }

  /** Returns what creates the target at a cursor. */
  Function<Cursor, Target> targets() {
    List<String> kinds =
        TARGETS.keySet().stream()
            .filter(kind -> body.has(kind) || body.has(kind + "_base64"))
            .toList();
    if (kinds.size() != 1) {
      throw RequestException.badRequest(
          "invalid_request", "give one of " + String.join(", ", TARGETS.keySet()));
    }
    String kind = kinds.getFirst();
    Set<String> known = new HashSet<>(COMMON_FIELDS);
    known.add(kind);
    known.addAll(TARGETS.getOrDefault(kind, List.of()));
    RequestParser.refuseUnknown(body, known);
    byte[] prefix = prefix("prefix");
    KeyRange range = KeyRange.prefix(prefix);
    return switch (kind) {
      case "entries" -> imported(prefix);
      case "copy_of" -> {
        byte[] old = prefix("copy_of");
        boolean moves = flag("rename");
        yield from -> new CopyTarget(from, old, prefix, moves);
      }
      case "change" -> {
        ChangeSelection selection = SelectionText.parse(body.path(kind).asText(), call, range);
        yield from -> new UndoTarget(from, range, selection, call.admission().hiddenChanges());
      }
      default -> past(kind, range);
    };
  }

  private byte[] prefix(String name) {
    byte[] prefix = RequestParser.eitherBytes(body, name, name + "_base64");
    return prefix.length == 0
        ? prefix
        : RequestParser.key(prefix, call.options().storedKeyBytesMax()).toByteArray();
  }

  private Function<Cursor, Target> past(String kind, KeyRange range) {
    String text = body.path(kind).asText();
    long revision = kind.equals("revision") ? RequestParser.revision(kind, text) : 0;
    long since = revision == 0 ? RequestParser.time(kind, text) : 0;
    if (revision > 0) {
      DiffRoute.requireOneShard(call, range, "give a time");
    }
    boolean keepsCreated = flag("keep_created");
    return from -> new Diff(from, range, revision, since, keepsCreated).inSeveralSteps();
  }

  private Function<Cursor, Target> imported(byte[] prefix) {
    if (body.path("entries").size() > Steps.ATOMIC_KEYS_MAX) {
      throw RequestException.badRequest(
          "too_many_operations",
          "a request has at most "
              + Steps.ATOMIC_KEYS_MAX
              + " entries; send the others with the next pages");
    }
    List<ImportTarget.Entry> entries =
        OperationParser.list(body, "entries", entry -> entry(entry, prefix));
    boolean goOn = flag("more_entries");
    if (goOn && entries.isEmpty()) {
      throw RequestException.badRequest(
          "invalid_request", "with more_entries, send at least one entry");
    }
    for (int i = 1; i < entries.size(); i++) {
      if (entries.get(i - 1).key().compareTo(entries.get(i).key()) >= 0) {
        throw outOfOrder();
      }
    }
    var options = new ImportTarget.Options(flag("delete"), flag("keep_hidden"), flag("overwrite"));
    return from -> {
      ImportTarget target = new ImportTarget(from, prefix, options, entries, goOn);
      if (target.isOutOfOrder()) {
        throw outOfOrder();
      }
      return target;
    };
  }

  private static RequestException outOfOrder() {
    return RequestException.badRequest(
        "invalid_request", "the keys of the entries must be distinct, and ascend by their bytes");
  }

  private static ImportTarget.Entry entry(JsonNode entry, byte[] prefix) {
    RequestParser.refuseUnknown(entry, ENTRY_FIELDS);
    String list = RequestParser.text(entry, "list");
    if (list != null && !list.equals("/") && !list.equals("[")) {
      throw RequestException.badRequest(
          "invalid_request", "list is the character before an index, / or [");
    }
    Key key =
        RequestParser.key(
            RequestParser.eitherBytes(entry, "key", "key_base64"),
            Key.MAX_BYTES - (list == null ? 0 : 2));
    if (!key.startsWith(prefix)) {
      throw RequestException.badRequest("invalid_key", "the key does not begin with the prefix");
    }
    boolean isAbsent = RequestParser.flag(entry, "absent");
    boolean hasValue =
        (list == null && !isAbsent) || entry.has("value") || entry.has("value_base64");
    if (isAbsent && hasValue) {
      throw RequestException.badRequest("invalid_request", "an absent key has no value");
    }
    return new ImportTarget.Entry(
        key,
        hasValue ? RequestParser.value(entry, "value", "value_base64") : null,
        entry.has("ttl") ? RevertRoute.timeToLive(entry, "ttl").toMillis() : 0,
        list == null ? 0 : list.charAt(0));
  }
}
