package io.raftkv.system.monitoring;

import io.raftkv.system.monitoring.MonitoringFiles.Rule;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A real Prometheus with the configuration from deploy/monitoring. Only the addresses differ, and
 * everything happens every second.
 */
public final class PrometheusServer implements AutoCloseable {
  private static final String JOB = "  - job_name: raftkv\n";
  private static final String TARGETS =
      "[\"localhost:8081\", \"localhost:8082\", \"localhost:8083\"]";

  private final Process process;
  private final Path log;
  private final URI uri;
  private final HttpClient http = HttpClient.newHttpClient();

  private PrometheusServer(Process process, Path log, URI uri) {
    this.process = process;
    this.log = log;
    this.uri = uri;
  }

  /**
   * Returns a configuration for a cluster with TLS and a standalone server with access control.
   *
   * @param folder an empty folder for the files that the configuration needs
   * @param cas the file with the CAs that signed the cluster's certificates
   * @param apiKey an API key of the standalone server
   */
  public static String configuration(
      Path folder, List<String> cluster, Path cas, String alone, String apiKey) throws IOException {
    String shipped = Files.readString(MonitoringFiles.FOLDER.resolve("prometheus.yml"));
    int at = shipped.indexOf(JOB);
    String head =
        with(
            shipped.substring(0, at),
            Map.of(": 15s", ": 1s", "- rules/", "- " + MonitoringFiles.FOLDER + "/rules/"));
    String job = shipped.substring(at);
    String byTls =
        with(
            job,
            Map.of(
                TARGETS,
                cluster.toString(),
                "# scheme: https",
                "scheme: https",
                "# tls_config:",
                "tls_config:",
                "#   ca_file: certs/ca-cert.pem",
                "  ca_file: " + cas));
    Path key = Files.writeString(folder.resolve("prometheus.key"), apiKey);
    String byKey =
        with(
            job,
            Map.of(
                "job_name: raftkv",
                "job_name: raftkv-alone",
                TARGETS,
                List.of(alone).toString(),
                "# authorization:",
                "authorization:",
                "#   credentials_file: prometheus.key",
                "  credentials_file: " + key));
    return head + byTls + byKey;
  }

  private static String with(String text, Map<String, String> replacements) {
    String changed = text;
    for (Map.Entry<String, String> each : replacements.entrySet()) {
      if (!changed.contains(each.getKey())) {
        throw new AssertionError("prometheus.yml has no " + each.getKey());
      }
      changed = changed.replace(each.getKey(), each.getValue());
    }
    return changed;
  }

  /** Starts Prometheus at this port on loopback, without waiting until it is ready. */
  public static PrometheusServer start(Path folder, int port, String configuration)
      throws IOException {
    Path file = Files.writeString(folder.resolve("prometheus.yml"), configuration);
    Path log = folder.resolve("prometheus.log");
    Process process =
        new ProcessBuilder(
                "prometheus",
                "--config.file=" + file,
                "--storage.tsdb.path=" + folder.resolve("series"),
                "--web.listen-address=127.0.0.1:" + port)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    return new PrometheusServer(process, log, URI.create("http://127.0.0.1:" + port));
  }

  private Tree get(String target) throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(uri.resolve(target)).timeout(Duration.ofSeconds(10)).build();
    try {
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() == 503) {
        throw new IOException("it has not started yet");
      }
      if (response.statusCode() != 200) {
        throw new AssertionError(target + " answered " + response.body());
      }
      return Tree.of(response.body()).at("data");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Returns the current result of the expression. */
  public List<Tree> query(String expression) throws IOException {
    return get("/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
        .at("result")
        .elements();
  }

  /**
   * Returns the state of each alert by name: inactive, pending or firing. An alert with several
   * rules has the state of the first rule that is not inactive.
   */
  public Map<String, String> alerts() throws IOException {
    Map<String, String> states = new TreeMap<>();
    for (Tree group : get("/api/v1/rules").at("groups").elements()) {
      for (Tree rule : group.at("rules").elements()) {
        if (!rule.at("health").text().equals("ok")) {
          throw new IOException("not evaluated yet, or not well: " + rule);
        }
        if (rule.at("type").text().equals("alerting")) {
          states.merge(
              rule.at("name").text(),
              rule.at("state").text(),
              (one, other) -> one.equals("inactive") ? other : one);
        }
      }
    }
    return states;
  }

  /** Returns whether Prometheus has loaded all rules of deploy/monitoring. */
  public boolean hasAllRules() throws IOException {
    return alerts().size()
        == MonitoringFiles.rules().stream()
            .map(Rule::alert)
            .filter(name -> !name.isEmpty())
            .distinct()
            .count();
  }

  /** Returns the output, for messages. */
  public String log() throws IOException {
    return Files.readAllLines(log).stream().collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    http.shutdownNow();
    process.destroyForcibly();
    try {
      process.waitFor(10, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
