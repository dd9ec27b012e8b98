package io.raftkv.adapters.http.routes.kv;

import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.label.ChangeId;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of some changes, such as {@code 1a3185c5f3e-5c1e77d20,4712,3:88..90}. */
final class SelectionText {
  private static final int PARTS_MAX = 1_000;
  private static final Pattern REVISIONS =
      Pattern.compile("(?:([0-9]{1,18}):)?([1-9][0-9]{0,17})(?:\\.\\.([1-9][0-9]{0,17}))?");

  private SelectionText() {}

  /** Parses the text. A revision that names no group is one of the keys' only shard. */
  static ChangeSelection parse(String text, HttpCall call, KeyRange keys) {
    List<ChangeId> ids = new ArrayList<>();
    List<ChangeSelection.Revisions> revisions = new ArrayList<>();
    for (String part : text.split(",", PARTS_MAX)) {
      ChangeId id = ChangeId.parse(part);
      if (id != null) {
        ids.add(id);
      } else {
        revisions.add(revisions(part, call, keys));
      }
    }
    return new ChangeSelection(ids, revisions);
  }

  private static ChangeSelection.Revisions revisions(String text, HttpCall call, KeyRange keys) {
    Matcher parts = REVISIONS.matcher(text);
    long first = parts.matches() ? Long.parseLong(parts.group(2)) : 0;
    long last = first == 0 || parts.group(3) == null ? first : Long.parseLong(parts.group(3));
    if (first == 0 || last < first) {
      throw RequestException.badRequest(
          "invalid_query",
          "change is the id of a row of /changes, or a list of up to "
              + PARTS_MAX
              + " such as 4712,4715..4790");
    }
    if (parts.group(1) != null) {
      return new ChangeSelection.Revisions(Long.parseLong(parts.group(1)), first, last);
    }
    DiffRoute.requireOneShard(call, keys, "give the id from the list of changes, such as 3:4712");
    return new ChangeSelection.Revisions(
        call.admission().callerShards().groupOf(keys), first, last);
  }
}
