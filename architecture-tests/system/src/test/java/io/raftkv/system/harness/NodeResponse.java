package io.raftkv.system.harness;

import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server's response to one request.
 *
 * @param headers the first value of each header; the case of the names does not matter
 */
public record NodeResponse(int status, String body, Map<String, String> headers) {
  /** The value of a number that no header states. */
  public static final long NOT_STATED = -1;

  private static final Pattern CODE = Pattern.compile("\"code\":\"([a-z_]+)\"");
  private static final Pattern TAG = Pattern.compile("\"(\\d+)\"");

  public NodeResponse {
    Map<String, String> copy = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    copy.putAll(headers);
    headers = Collections.unmodifiableMap(copy);
  }

  /** Returns the error's stable code, or an empty text if the response has none. */
  public String code() {
    Matcher matcher = CODE.matcher(body);
    return matcher.find() ? matcher.group(1) : "";
  }

  /** Returns the revision in the entity tag. */
  public long revision() {
    Matcher tag = TAG.matcher(header("ETag"));
    return tag.matches() ? Long.parseLong(tag.group(1)) : NOT_STATED;
  }

  /** Returns the key's version. */
  public long version() {
    return number("X-Raft-Version");
  }

  /** Returns the store's revision at which the server read. */
  public long storeRevision() {
    return number("X-Raft-Revision");
  }

  /** Returns a header's text, or an empty text if the header is missing. */
  public String header(String name) {
    return headers.getOrDefault(name, "");
  }

  private long number(String header) {
    return headers.containsKey(header) ? Long.parseLong(header(header)) : NOT_STATED;
  }

  /** Returns the body as a JSON object. */
  public Fields json() throws IOException {
    return Fields.of(body);
  }

  /** Returns status and body, for messages. */
  @Override
  public String toString() {
    return status + " " + body.strip();
  }
}
