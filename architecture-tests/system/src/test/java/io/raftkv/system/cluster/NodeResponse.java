package io.raftkv.system.cluster;

import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server's answer to one request.
 *
 * @param headers the first value of each header; the case of the names does not matter
 */
record NodeResponse(int status, String body, Map<String, String> headers) {
  /** The value of a number that no header states. */
  static final long NOT_STATED = -1;

  private static final Pattern CODE = Pattern.compile("\"code\":\"([a-z_]+)\"");
  private static final Pattern TAG = Pattern.compile("\"(\\d+)\"");

  /** Copies the headers. */
  NodeResponse {
    Map<String, String> copy = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    copy.putAll(headers);
    headers = Collections.unmodifiableMap(copy);
  }

  /** Returns the error's stable code, or an empty text if the answer has none. */
  String code() {
    Matcher matcher = CODE.matcher(body);
    return matcher.find() ? matcher.group(1) : "";
  }

  /** Returns the revision in the entity tag. */
  long revision() {
    Matcher tag = TAG.matcher(header("ETag"));
    return tag.matches() ? Long.parseLong(tag.group(1)) : NOT_STATED;
  }

  /** Returns the key's version. */
  long version() {
    return number("X-Raft-Version");
  }

  /** Returns the store's revision at which the server read. */
  long storeRevision() {
    return number("X-Raft-Revision");
  }

  /** Returns a header's text, or an empty text if the header is missing. */
  String header(String name) {
    return headers.getOrDefault(name, "");
  }

  private long number(String header) {
    return headers.containsKey(header) ? Long.parseLong(header(header)) : NOT_STATED;
  }

  /** Returns the body as a JSON object. */
  Fields json() throws IOException {
    return Fields.of(body);
  }

  /** Returns status and body, for messages. */
  @Override
  public String toString() {
    return status + " " + body.strip();
  }
}
