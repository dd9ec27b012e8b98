package io.raftkv.client.cli.command.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.AtomicFile;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.transport.HttpReply;
import io.raftkv.client.cli.transport.HttpTransport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli debug} command, which downloads an archive for a bug report. */
@Command(
    name = "debug",
    description = {
      "Writes an archive for a bug report, without secrets and values.",
      "It has the status, settings, metrics, threads and a flight recording of each node."
    })
public final class DebugCommand implements Runnable {
  private static final String REPORT = "report.json";
  private static final int SECONDS_MAX = 30;

  /** The time besides the recording, which is longer than a server waits for silent nodes. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final CliContext cli;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "file to write (default: raftkv-debug.zip)")
  private Path file = Path.of("raftkv-debug.zip");

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "length of the flight recording, up to 30; 0 for none (default: 5)")
  private int seconds = 5;

  @Option(names = "--force", description = "replace FILE if it exists")
  private boolean force;

  public DebugCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    if (seconds < 0 || seconds > SECONDS_MAX) {
      throw new CliException(CliException.USAGE, "--seconds must be from 0 to " + SECONDS_MAX);
    }
    JsonNode nodes;
    try (HttpTransport servers = cli.connection().openForSlowCalls(TIMEOUT.plusSeconds(seconds))) {
      nodes =
          new AtomicFile(file, force)
              .write(
                  out -> {
                    byte[] archive = archive(servers);
                    Channels.newOutputStream(out).write(archive);
                    return nodesOf(archive);
                  });
    }
    StringBuilder text = new StringBuilder("Wrote '" + file + "'");
    for (JsonNode node : nodes) {
      StringJoiner files = new StringJoiner(", ").setEmptyValue("missing");
      node.path("files").forEach(name -> files.add(name.asText()));
      text.append("\n  ").append(TerminalText.printable(node.path("id").asText() + ": " + files));
      for (JsonNode note : node.path("notes")) {
        text.append("\n    ").append(TerminalText.printable(note.asText()));
      }
    }
    ObjectNode json =
        JsonNodeFactory.instance.objectNode().put("file", file.toString()).put("status", "success");
    cli.print(json.set("nodes", nodes), text.toString());
  }

  /** Returns the archive of the first server that makes one, or else a reduced archive. */
  private byte[] archive(HttpTransport servers) throws IOException {
    Map<URI, String> reasons = new LinkedHashMap<>();
    Set<URI> responding = new HashSet<>();
    for (URI server : servers.servers()) {
      HttpReply reply;
      try {
        reply = servers.only(server).call("POST", "/admin/debug?seconds=" + seconds, new byte[0]);
      } catch (CliException e) {
        reasons.put(server, String.valueOf(e.getMessage()));
        continue;
      }
      if (reply.status() != 503) {
        return reply.orFail().bytes();
      }
      responding.add(server);
      reasons.put(
          server,
          "the node cannot confirm an admin now, and gives no more: " + reply.error().getMessage());
    }
    if (responding.isEmpty()) {
      throw new CliException(CliException.UNREACHABLE, String.join("; ", reasons.values()));
    }
    return reducedArchive(servers, reasons, responding);
  }

  /** Returns an archive with what the servers show to any monitoring. */
  private static byte[] reducedArchive(
      HttpTransport servers, Map<URI, String> reasons, Set<URI> responding) throws IOException {
    ObjectNode report =
        JsonNodeFactory.instance
            .objectNode()
            .put("time", Instant.now().toString())
            .put("collected_by", "kvcli");
    ArrayNode nodes = report.putArray("nodes");
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      for (URI server : reasons.keySet()) {
        String id = "server-" + (nodes.size() + 1);
        ObjectNode node = nodes.addObject().put("id", id);
        ArrayNode files = node.putArray("files");
        ArrayNode notes = node.putArray("notes");
        if (!responding.contains(server)) {
          notes.add(reasons.get(server));
          continue;
        }
        notes.add(server + ": " + reasons.get(server));
        for (var source :
            List.of(Map.entry("overview.json", "/"), Map.entry("metrics.txt", "/metrics"))) {
          try {
            byte[] content =
                servers.only(server).call("GET", source.getValue(), new byte[0]).orFail().bytes();
            zip.putNextEntry(new ZipEntry(id + "/" + source.getKey()));
            zip.write(content);
            files.add(source.getKey());
          } catch (CliException e) {
            notes.add(source.getKey() + " is left out: " + e.getMessage());
          }
        }
      }
      zip.putNextEntry(new ZipEntry(REPORT));
      zip.write((report.toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8));
    }
    return bytes.toByteArray();
  }

  /**
   * Returns the nodes in the archive's report. The report comes last, so all checksums are checked.
   */
  private static JsonNode nodesOf(byte[] archive) {
    try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.getName().equals(REPORT)) {
          return PlainJson.read(zip.readAllBytes()).path("nodes");
        }
      }
    } catch (IOException _) {
      // reported below, like an archive without a report
    }
    throw new CliException(CliException.REFUSED, "the answer is not a complete archive; try again");
  }
}
