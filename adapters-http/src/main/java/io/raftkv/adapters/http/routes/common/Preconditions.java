package io.raftkv.adapters.http.routes.common;

import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.domain.command.Precondition;
import io.undertow.util.HeaderMap;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the conditional headers If-Match and If-None-Match. The ETag of a key is the revision of
 * its last write, in quotes.
 */
public final class Preconditions {
  private static final int TAGS_MAX = 100;

  /** The revision for valid tags that this server never sent. No real revision is negative. */
  private static final long UNKNOWN_TAG = -1;

  private Preconditions() {}

  /**
   * Returns the precondition of a PUT.
   *
   * @throws RequestException 400 {@code invalid_precondition}
   */
  public static Precondition ofPut(HeaderMap headers) {
    HeaderValues noneMatch = headers.get(Headers.IF_NONE_MATCH);
    if (noneMatch == null) {
      return ofDelete(headers);
    }
    if (headers.contains(Headers.IF_MATCH)) {
      throw invalid("send If-Match or If-None-Match, not both");
    }
    if (noneMatch.size() != 1 || !noneMatch.getFirst().trim().equals("*")) {
      throw invalid("on a write, If-None-Match can only be *");
    }
    return new Precondition.Absent();
  }

  /**
   * Returns the precondition of a DELETE.
   *
   * @throws RequestException 400 {@code invalid_precondition}
   */
  public static Precondition ofDelete(HeaderMap headers) {
    if (headers.contains(Headers.IF_NONE_MATCH)) {
      throw invalid("a DELETE takes If-Match alone");
    }
    return match(headers);
  }

  private static Precondition match(HeaderMap headers) {
    HeaderValues match = headers.get(Headers.IF_MATCH);
    if (match == null) {
      return Precondition.NONE;
    }
    String joined = String.join(",", match);
    return joined.trim().equals("*")
        ? new Precondition.Exists()
        : new Precondition.RevisionIn(tags(joined, false));
  }

  /**
   * Refuses conditional headers where they are not supported: if they were ignored, the write would
   * be unconditional.
   *
   * @throws RequestException 400 {@code invalid_precondition}
   */
  public static void refuse(HeaderMap headers) {
    if (headers.contains(Headers.IF_MATCH) || headers.contains(Headers.IF_NONE_MATCH)) {
      throw invalid("If-Match and If-None-Match are not supported here; send without them");
    }
  }

  /**
   * The conditions of a read.
   *
   * @param match the condition of If-Match
   * @param anyKnown whether the client accepts 304 for every revision
   * @param known the revisions that the client has cached, by If-None-Match
   */
  public record OfGet(Precondition match, boolean anyKnown, List<Long> known) {
    private static final OfGet NONE = new OfGet(Precondition.NONE, false, List.of());

    /** Returns whether the client wants the value of this revision. */
    public boolean allows(long revision) {
      return !(match instanceof Precondition.RevisionIn(List<Long> wanted))
          || wanted.contains(revision);
    }

    /** Returns whether the client has the value of this revision. */
    public boolean isKnown(long revision) {
      return anyKnown || known.contains(revision);
    }
  }

  /**
   * Returns the conditions of a GET.
   *
   * @throws RequestException 400 {@code invalid_precondition}
   */
  public static OfGet ofGet(HeaderMap headers) {
    HeaderValues noneMatch = headers.get(Headers.IF_NONE_MATCH);
    if (noneMatch == null && !headers.contains(Headers.IF_MATCH)) {
      return OfGet.NONE;
    }
    String joined = noneMatch == null ? "" : String.join(",", noneMatch);
    boolean any = joined.trim().equals("*");
    return new OfGet(
        match(headers), any, noneMatch == null || any ? List.of() : tags(joined, true));
  }

  /** Returns the revisions in a list of tags. Skips empty elements (RFC 9110, section 5.6.1.2). */
  private static List<Long> tags(String header, boolean weakAllowed) {
    List<Long> revisions = new ArrayList<>();
    int at = skipSpace(header, 0);
    while (at < header.length()) {
      if (header.charAt(at) != ',') {
        boolean weak = header.startsWith("W/", at);
        int open = weak ? at + 2 : at;
        int close = header.indexOf('"', open + 1);
        if (open >= header.length() || header.charAt(open) != '"' || close < 0) {
          throw invalid("an entity tag is a revision in quotes, such as \"42\"");
        }
        revisions.add(
            weak && !weakAllowed ? UNKNOWN_TAG : revision(header.substring(open + 1, close)));
        at = skipSpace(header, close + 1);
        if (at < header.length() && header.charAt(at) != ',') {
          throw invalid("entity tags are separated by commas");
        }
      }
      at = skipSpace(header, at + 1);
    }
    if (revisions.isEmpty() || revisions.size() > TAGS_MAX) {
      throw invalid("give 1 to " + TAGS_MAX + " entity tags, or *");
    }
    return revisions;
  }

  private static int skipSpace(String text, int from) {
    int at = from;
    while (at < text.length() && (text.charAt(at) == ' ' || text.charAt(at) == '\t')) {
      at++;
    }
    return at;
  }

  private static long revision(String digits) {
    if (digits.isEmpty() || digits.length() > 18) {
      return UNKNOWN_TAG;
    }
    long revision = 0;
    for (int i = 0; i < digits.length(); i++) {
      char c = digits.charAt(i);
      if (c < '0' || c > '9') {
        return UNKNOWN_TAG;
      }
      revision = revision * 10 + (c - '0');
    }
    return revision;
  }

  private static RequestException invalid(String message) {
    return RequestException.badRequest("invalid_precondition", message);
  }
}
