package io.raftkv.adapters.raft.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.adapters.raft.support.DurableFiles;
import io.raftkv.application.port.NewerFormatException;
import java.io.IOException;
import java.io.StringReader;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The file in a data folder that stores which node of which cluster the folder belongs to. It is
 * replaced as a whole and durably: after a power cut it has its old or its new content. For one
 * thread.
 */
public final class MemberFile {
  private static final String FORMAT = "format";
  private static final int FORMAT_VALUE = 1;
  private static final String CHECKSUM = "checksum";
  private static final String NODE_ID = "node_id";
  private static final String CLUSTER_ID = "cluster_id";
  private static final String INCARNATION = "incarnation";
  private static final String PENDING = "pending";
  private static final String JOINED = "joined";
  private static final String REMOVED = "removed";
  private static final String PEER = "peer.";
  private static final String PEER_FORMAT = "peer_format.";
  private static final String PEER_ADVERTISED = "peer_advertised.";
  private static final String INITIAL = "initial.";

  private final Path file;

  /** Creates a view of the file at the path, which need not exist. */
  public MemberFile(Path file) {
    this.file = file;
  }

  public Path path() {
    return file;
  }

  /**
   * Returns the stored identity; null if there is no file.
   *
   * @throws NewerFormatException if a later version has written the file
   * @throws IOException if the file cannot be read, or is damaged
   */
  public @Nullable Member read() throws IOException, NewerFormatException {
    Properties properties = load();
    if (properties == null) {
      return null;
    }
    int format = number(properties, FORMAT);
    if (format > FORMAT_VALUE) {
      throw new NewerFormatException(file.toString(), format, FORMAT_VALUE);
    }
    if (format < 1) {
      throw damaged("it names no format");
    }
    Map<String, Member.Peer> peers = new HashMap<>();
    for (String name : properties.stringPropertyNames()) {
      if (name.startsWith(PEER)) {
        String peer = name.substring(PEER.length());

        peers.put(
            peer,
            new Member.Peer(
                incarnation(properties, name),
                number(properties, PEER_FORMAT + peer),
                advertised(properties, PEER_ADVERTISED + peer)));
      }
    }
    String nodeId = properties.getProperty(NODE_ID, "");
    if (nodeId.isEmpty()) {
      throw damaged(NODE_ID + " is missing");
    }
    Member member =
        new Member(
            nodeId,
            timeline(properties, nodeId, peers),
            incarnation(properties, INCARNATION),
            Boolean.parseBoolean(properties.getProperty(PENDING)),
            Boolean.parseBoolean(properties.getProperty(JOINED)),
            Boolean.parseBoolean(properties.getProperty(REMOVED)),
            peers);
    Map<String, String> lines = new TreeMap<>();
    properties.stringPropertyNames().forEach(name -> lines.put(name, properties.getProperty(name)));
    String checksum = lines.remove(CHECKSUM); // versions before 1.2.0 wrote none
    if (checksum != null && !checksum.equals(checksum(lines))) {
      throw damaged("its checksum is wrong");
    }
    return member;
  }

  private @Nullable Properties load() throws IOException {
    try {
      Properties properties = new Properties();
      properties.load(new StringReader(Files.readString(file)));
      return properties;
    } catch (NoSuchFileException e) {
      return null;
    } catch (CharacterCodingException e) {
      throw damaged("it is not UTF-8 text");
    } catch (IllegalArgumentException e) {
      throw damaged(e.getMessage());
    }
  }

  /** Returns whether the file has keys of a version that writes flush marks, as 0.1.0 did not. */
  public boolean impliesFlushMark() throws IOException {
    Properties properties = load();
    return properties != null
        && properties.stringPropertyNames().stream()
            .anyMatch(name -> name.equals(CHECKSUM) || name.startsWith(INITIAL));
  }

  private static String checksum(Map<String, String> sortedLines) {
    CRC32C crc = new CRC32C();
    sortedLines.forEach((name, value) -> crc.update((name + "=" + value + "\n").getBytes(UTF_8)));
    return Long.toHexString(crc.getValue());
  }

  private Timeline timeline(Properties properties, String nodeId, Map<String, Member.Peer> peers)
      throws IOException {
    Map<String, Incarnation> nodes = new HashMap<>();
    for (String name : properties.stringPropertyNames()) {
      if (name.startsWith(INITIAL)) {
        nodes.put(name.substring(INITIAL.length()), incarnation(properties, name));
      }
    }
    if (nodes.isEmpty()) { // an earlier version wrote the file, and kept only the present members
      peers.forEach((name, peer) -> nodes.put(name, peer.incarnation()));
      nodes.put(nodeId, incarnation(properties, INCARNATION));
    }
    return Timeline.of(uuid(properties, CLUSTER_ID), nodes);
  }

  private static String asQuery(Map<String, String> pairs) {
    return pairs.entrySet().stream()
        .map(
            pair ->
                URLEncoder.encode(pair.getKey(), UTF_8)
                    + "="
                    + URLEncoder.encode(pair.getValue(), UTF_8))
        .sorted()
        .collect(Collectors.joining("&"));
  }

  /**
   * Reads the text of {@link #asQuery}. Damage costs only the pairs, which the peer reports again.
   */
  private static Map<String, String> advertised(Properties properties, String name) {
    Map<String, String> pairs = new HashMap<>();
    for (String pair : properties.getProperty(name, "").split("&", -1)) {
      String[] parts = pair.split("=", 2);
      try {
        if (parts.length == 2) {
          pairs.put(URLDecoder.decode(parts[0], UTF_8), URLDecoder.decode(parts[1], UTF_8));
        }
      } catch (IllegalArgumentException damaged) {
        return Map.of();
      }
    }
    return pairs;
  }

  /** Returns the value as a positive number; 0 if it is missing or anything else. */
  private static int number(Properties properties, String name) {
    String text = properties.getProperty(name, "");
    return text.matches("[1-9][0-9]{0,8}") ? Integer.parseInt(text) : 0;
  }

  private UUID uuid(Properties properties, String name) throws IOException {
    try {
      return UUID.fromString(properties.getProperty(name, ""));
    } catch (IllegalArgumentException e) {
      throw damaged(name + " is no UUID");
    }
  }

  private Incarnation incarnation(Properties properties, String name) throws IOException {
    try {
      return Incarnation.of(properties.getProperty(name, ""));
    } catch (IllegalArgumentException e) {
      throw damaged(name + " is no UUID, with or without @ and an index");
    }
  }

  private IOException damaged(@Nullable String how) {
    return new IOException(file + " is damaged: " + how);
  }

  /** Replaces the stored identity durably. */
  public void write(Member member) throws IOException {
    Map<String, String> lines = new TreeMap<>();
    lines.put(FORMAT, Integer.toString(FORMAT_VALUE));
    lines.put(NODE_ID, member.nodeId());
    lines.put(CLUSTER_ID, member.clusterId().toString());
    lines.put(INCARNATION, member.incarnation().toString());
    lines.put(PENDING, Boolean.toString(member.pending()));
    lines.put(JOINED, Boolean.toString(member.joined()));
    lines.put(REMOVED, Boolean.toString(member.removed()));
    member.timeline().folders().forEach((name, id) -> lines.put(INITIAL + name, id.toString()));
    member
        .peers()
        .forEach(
            (peer, known) -> {
              lines.put(PEER + peer, known.incarnation().toString());
              lines.put(PEER_FORMAT + peer, Integer.toString(known.format()));
              if (!known.advertised().isEmpty()) {
                lines.put(PEER_ADVERTISED + peer, asQuery(known.advertised()));
              }
            });
    lines.put(CHECKSUM, checksum(lines)); // the first line, so that a cut file keeps it
    StringBuilder text =
        new StringBuilder("# Which node of which cluster this folder belongs to. Do not edit.\n");
    lines.forEach((name, value) -> text.append(name).append('=').append(value).append('\n'));
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent(), "a file has a folder");
    Files.createDirectories(folder);
    DurableFiles.replace(file, text.toString());
  }
}
