package io.raftkv.bootstrap.debug;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.adapters.raft.network.PeerDebugTransport;
import io.raftkv.adapters.raft.options.DebugFile;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.DebugArchives;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the files of all members into a ZIP file, with a folder for each node. Its {@code
 * report.json} lists every member with its files, and notes on what is missing. Thread-safe.
 */
public final class ClusterArchives implements DebugArchives {
  private static final int TRANSFER_SECONDS = 3;

  private final String nodeId;
  private final Cluster cluster;
  private final NodeReport own;
  private final @Nullable PeerDebugTransport peers;

  /** Creates the archives of a node, whose transport is null if it runs alone. */
  public ClusterArchives(
      String nodeId, Cluster cluster, NodeReport own, @Nullable PeerDebugTransport peers) {
    this.nodeId = nodeId;
    this.cluster = cluster;
    this.own = own;
    this.peers = peers;
  }

  /** A node's files, and the note that applies if there are none. */
  private record Part(List<DebugFile> files, String whyNone) {
    Part(List<DebugFile> files) {
      this(files, "the node is starting, or belongs to another cluster");
    }
  }

  @Override
  public CompletableFuture<ByteBuffer> create(int seconds) {
    Map<String, CompletableFuture<Part>> parts = new TreeMap<>();
    parts.put(nodeId, own.collect(seconds).thenApply(Part::new));
    for (Cluster.Member member : cluster.lastReported()) {
      if (!member.id().equals(nodeId)) {
        parts.put(member.id(), fetch(member, seconds));
      }
    }
    return CompletableFuture.allOf(parts.values().toArray(CompletableFuture[]::new))
        .thenApplyAsync(_ -> pack(parts), FileJob::startThread);
  }

  private CompletableFuture<Part> fetch(Cluster.Member member, int seconds) {
    UUID clusterId = cluster.id();
    if (peers == null || clusterId == null) {
      return CompletableFuture.completedFuture(
          new Part(List.of(), "not asked, since " + nodeId + " is in no cluster yet"));
    }
    return peers
        .fetch(
            member.address(),
            clusterId,
            seconds,
            NodeReport.TIMEOUT.plusSeconds((long) seconds + TRANSFER_SECONDS))
        .thenApply(Part::new)
        .exceptionally(error -> new Part(List.of(), reason(error)));
  }

  private static String reason(Throwable wrapper) {
    return String.valueOf(Objects.requireNonNullElse(wrapper.getCause(), wrapper).getMessage());
  }

  private ByteBuffer pack(Map<String, CompletableFuture<Part>> parts) {
    ObjectNode report =
        JsonNodeFactory.instance
            .objectNode()
            .put("time", Instant.now().toString())
            .put("collected_by", nodeId);
    ArrayNode nodes = report.putArray("nodes");
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      for (var part : parts.entrySet()) {
        add(part.getKey(), part.getValue().join(), zip, nodes.addObject());
      }
      zip.putNextEntry(new ZipEntry("report.json"));
      zip.write((report.toPrettyString() + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  private static void add(String id, Part part, ZipOutputStream zip, ObjectNode summary)
      throws IOException {
    ArrayNode names = summary.put("id", id).putArray("files");
    ArrayNode notes = summary.putArray("notes");
    if (part.files().isEmpty()) {
      notes.add(part.whyNone());
    }
    for (DebugFile file : part.files()) {
      if (!file.problem().isEmpty()) {
        notes.add(file.name() + " is left out: " + file.problem());
        continue;
      }
      names.add(file.name());
      zip.putNextEntry(new ZipEntry("node-" + id + "/" + file.name())); // an id may be ".."
      byte[] gzip = new byte[file.gzip().remaining()];
      file.gzip().get(gzip);
      try (InputStream content = new GZIPInputStream(new ByteArrayInputStream(gzip))) {
        content.transferTo(zip);
      }
    }
  }
}
