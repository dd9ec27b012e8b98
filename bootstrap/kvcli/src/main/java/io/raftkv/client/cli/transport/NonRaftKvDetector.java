package io.raftkv.client.cli.transport;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.TerminalText;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes from a response that the server is not a RaftKV server. */
final class NonRaftKvDetector {
  private static final int NO_CONTENT = 204;
  private static final int GRPC_NOT_FOUND = 5;
  private static final int WORDS_MAX = 60;
  private static final Pattern TITLE =
      Pattern.compile("<title[^>]*>([^<]+)</title>", Pattern.CASE_INSENSITIVE);

  private NonRaftKvDetector() {}

  /**
   * Returns whether the response has the marks of a RaftKV server. Each of its responses has an
   * {@code X-Request-ID}, which other servers may send as well. If a proxy removes headers, a
   * response of a RaftKV server may lack the marks.
   */
  static boolean isMarked(HttpReply reply) {
    HttpHeaders headers = reply.headers();
    if (headers.map().keySet().stream().anyMatch(name -> isRaftHeader(name))) {
      return true;
    }
    String type = headers.firstValue("Content-Type").orElse("");
    return headers.firstValue("X-Request-ID").isPresent()
        && (reply.status() == NO_CONTENT || type.startsWith("application/json"));
  }

  private static boolean isRaftHeader(String name) {
    return name.regionMatches(true, 0, "X-Raft-", 0, "X-Raft-".length());
  }

  /** Returns whether a response to {@code GET /ready} is from a RaftKV server. */
  static boolean hasStatus(HttpReply reply) {
    JsonNode status = reply.json();
    return status.path("state").isTextual() && status.path("leader").isTextual();
  }

  /** Returns a message that says what the server seems to be instead. */
  static String describe(URI server, HttpReply reply) {
    HttpHeaders headers = reply.headers();
    String location = headers.firstValue("Location").orElse("");
    if (reply.status() >= 300 && reply.status() < 400 && !location.isEmpty()) {
      return server
          + " is not a RaftKV server: it redirects to "
          + shortened(location)
          + "; check --server";
    }
    if (reply.status() == 404 && reply.json().path("code").asInt() == GRPC_NOT_FOUND) {
      return server
          + " seems to be the port for etcd's clients, but this command needs RaftKV's HTTP port; start"
          + " the node with RAFTKV_SERVER__ENABLE_HTTP=true and"
          + " RAFTKV_SERVER__HTTP_ADDR=127.0.0.1:8080, and give that address to --server";
    }
    String software = headers.firstValue("Server").map(NonRaftKvDetector::shortened).orElse("");
    Matcher title = TITLE.matcher(new String(reply.body().bytes(), StandardCharsets.UTF_8));
    return server
        + " is not a RaftKV server, but seems to be "
        + (software.isEmpty() ? "another web server" : "a web server, " + software)
        + (title.find() ? " with the page \"" + shortened(title.group(1).strip()) + "\"" : "")
        + " (status "
        + reply.status()
        + "); check --server";
  }

  private static String shortened(String text) {
    String printable = TerminalText.printable(text);
    return printable.length() <= WORDS_MAX ? printable : printable.substring(0, WORDS_MAX) + "…";
  }
}
