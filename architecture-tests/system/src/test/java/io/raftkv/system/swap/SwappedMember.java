package io.raftkv.system.swap;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A machine that runs etcd or RaftKV with the same flags. Any thread may make calls. */
final class SwappedMember implements AutoCloseable {

  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final ObjectMapper JSON = new ObjectMapper();

  final String name;
  final String clientUrl = "http://127.0.0.1:" + LoopbackPort.next();
  final String peerUrl = "http://127.0.0.1:" + LoopbackPort.next();
  final List<String> flags = new ArrayList<>();
  boolean isLearner;

  private final Path data;
  private final List<ServerProcess> runs = new ArrayList<>();
  private final Map<String, String> tokens = new ConcurrentHashMap<>();

  /** A response with an error. */
  static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedException(String message) {
      super(message);
    }
  }

  SwappedMember(String name, Path folder) {
    this.name = name;
    data = folder.resolve(name);
  }

  Path data() {
    return data;
  }

  void start(List<String> program, Path dataFolder) throws IOException {
    List<String> command = new ArrayList<>(program);
    command.addAll(allFlags(dataFolder));
    tokens.clear();
    runs.add(ServerProcess.run(command, Map.of()));
  }

  List<String> allFlags(Path dataFolder) {
    List<String> command = new ArrayList<>(flags);
    command.addAll(
        List.of(
            "--name=" + name,
            "--data-dir=" + dataFolder,
            "--listen-client-urls=" + clientUrl,
            "--advertise-client-urls=" + clientUrl,
            "--listen-peer-urls=" + peerUrl,
            "--initial-advertise-peer-urls=" + peerUrl));
    return command;
  }

  boolean isRunning() {
    return !runs.isEmpty() && runs.getLast().isRunning();
  }

  /** Sends SIGTERM or SIGKILL, and does not wait. */
  void signal(boolean kills) {
    if (isRunning()) {
      ProcessHandle.of(runs.getLast().pid())
          .ifPresent(kills ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
    }
  }

  void awaitEnd() {
    Await.until(TIMEOUT, name + " ends", () -> !isRunning());
  }

  /** Returns the end of the last run's log. */
  String log() {
    String all = runs.isEmpty() ? "" : runs.getLast().err();
    return name + ":\n" + all.substring(Math.max(0, all.length() - 8_000));
  }

  static String coded(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Calls the JSON gateway once, and logs in first if etcd wants that. Each password is its user's
   * name.
   */
  JsonNode call(String user, String method, Map<String, ?> request) throws IOException {
    try {
      return post(method, request, tokens.getOrDefault(user, ""));
    } catch (RefusedException e) {
      if (!String.valueOf(e.getMessage())
          .matches("(?s).*(user name is empty|: 401 |store is old).*")) {
        throw e;
      }
      tokens.put(user, logIn(user));
      return post(method, request, tokens.getOrDefault(user, ""));
    }
  }

  String logIn(String user) throws IOException {
    return post("auth/authenticate", Map.of("name", user, "password", user), "")
        .path("token")
        .asText();
  }

  private JsonNode post(String method, Map<String, ?> request, String token) throws IOException {
    // HttpClient fails an assertion at the trailers that the gateway of etcd 3.4 sends.
    var call = (HttpURLConnection) URI.create(clientUrl + "/v3/" + method).toURL().openConnection();
    byte[] body = JSON.writeValueAsBytes(request);
    call.setReadTimeout(5_000);
    call.setDoOutput(true);
    call.setFixedLengthStreamingMode(body.length); // which also rules out a second attempt
    if (!token.isEmpty()) {
      call.setRequestProperty("Authorization", token);
    }
    call.getOutputStream().write(body);
    int status = call.getResponseCode();
    try (InputStream in = status == 200 ? call.getInputStream() : call.getErrorStream()) {
      String text = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
      if (status != 200) {
        throw new RefusedException(method + " at " + name + ": " + status + " " + text);
      }
      return JSON.readTree(text);
    }
  }

  /** Calls as root until the call succeeds. Fails at once if the program has ended. */
  JsonNode must(String method, Map<String, ?> request) {
    return Await.value(
        TIMEOUT,
        method + " at " + name,
        () -> {
          assertTrue(isRunning(), () -> "the program has ended at " + log());
          return call("root", method, request);
        });
  }

  @Override
  public void close() throws IOException {
    for (ServerProcess run : runs) {
      run.close();
    }
  }
}
