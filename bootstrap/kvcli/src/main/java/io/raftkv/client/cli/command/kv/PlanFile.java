package io.raftkv.client.cli.command.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.AtomicFile;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.PlainJson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a revert, in a file that only its owner can read.
 *
 * <p>Each line has a mark, the CRC32C of its JSON in hexadecimal, a space, and the JSON. The first
 * line is the {@link Goal}, and each other one a request. A request's mark changes from {@code -}
 * to {@code +} when it is done.
 */
final class PlanFile implements AutoCloseable {
  private static final int FORMAT = 1;
  private static final int JSON_OFFSET = 10;

  private final FileChannel file;

  /**
   * The options with which a revert began.
   *
   * @param to the moment as the user wrote it; for an undo, the ids of its changes
   * @param change the id of the change that the plan makes; empty if it has none
   */
  record Goal(
      String to, Moment moment, boolean keepCreated, Instant began, String change, String message) {
    Goal asChange(String id) {
      return new Goal(to, moment, keepCreated, began, id, message);
    }
  }

  private PlanFile(FileChannel file) {
    this.file = file;
  }

  /** Begins a plan. On Unix its file has no name, so a killed process leaves no values behind. */
  static PlanFile draft(Goal goal) throws IOException {
    Path path = Files.createTempFile("kvcli-revert", null);
    PlanFile draft = new PlanFile(FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE));
    Instant time = goal.moment().time();
    draft.add(
        PlainJson.of(
            PlainJson.fields(
                "format",
                FORMAT,
                "to",
                goal.to(),
                "millis",
                time == null ? 0 : time.toEpochMilli(),
                "revision",
                goal.moment().revision(),
                "keep_created",
                goal.keepCreated(),
                "began_millis",
                goal.began().toEpochMilli(),
                "change",
                goal.change(),
                "message",
                goal.message())));
    return draft;
  }

  /** Opens a saved plan, and locks it against other processes. */
  static PlanFile open(Path path) throws IOException {
    FileChannel file = FileChannel.open(path, READ, WRITE);
    if (file.tryLock() == null) {
      file.close();
      throw inUse();
    }
    return new PlanFile(file);
  }

  private static CliException inUse() {
    return new CliException(
        CliException.REFUSED, "another kvcli is reverting this prefix; wait for it, or stop it");
  }

  void add(byte[] json) {
    try {
      OutputStream out = Channels.newOutputStream(file);
      out.write(("-" + checksum(json) + " ").getBytes(ISO_8859_1));
      out.write(json);
      out.write('\n');
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Copies a draft to a file that outlasts a power cut, and opens that file. */
  PlanFile saveAs(Path path) throws IOException {
    if (Files.exists(path)) {
      throw inUse();
    }
    new AtomicFile(path, false)
        .write(
            out ->
                Channels.newInputStream(file.position(0))
                    .transferTo(Channels.newOutputStream(out)));
    return open(path);
  }

  Goal goal() throws IOException {
    byte[] line = json(lines().readLine());
    JsonNode goal = PlainJson.read(line == null ? new byte[0] : line);
    if (goal.path("format").asInt() != FORMAT) {
      throw new CliException(
          CliException.REFUSED, "the plan is damaged, or from a newer kvcli; --abandon deletes it");
    }
    long millis = goal.path("millis").asLong();
    return new Goal(
        goal.path("to").asText(),
        new Moment(
            millis == 0 ? null : Instant.ofEpochMilli(millis), goal.path("revision").asLong()),
        goal.path("keep_created").asBoolean(),
        Instant.ofEpochMilli(goal.path("began_millis").asLong()),
        goal.path("change").asText(),
        goal.path("message").asText());
  }

  /**
   * Passes each request that is not done to the action, and returns the number of damaged ones.
   *
   * @param action returns whether the request is done now. To repeat it later would bring back keys
   *     that were deleted on purpose meanwhile
   */
  int forEachPending(Predicate<byte[]> action) throws IOException {
    BufferedReader lines = lines();
    long offset = lines.readLine().length() + 1L;
    int damaged = 0;
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      byte[] request = json(line);
      if (request == null) {
        damaged++;
      } else if (!line.startsWith("+") && action.test(request)) {
        file.write(ByteBuffer.wrap(new byte[] {'+'}), offset);
        file.force(false);
      }
      offset += line.length() + 1L;
    }
    return damaged;
  }

  /** Returns the lines with one character for each byte. */
  private BufferedReader lines() throws IOException {
    return new BufferedReader(Channels.newReader(file.position(0), ISO_8859_1));
  }

  private static byte @Nullable [] json(@Nullable String line) {
    if (line == null || line.length() < JSON_OFFSET) {
      return null;
    }
    byte[] json = line.substring(JSON_OFFSET).getBytes(ISO_8859_1);
    return line.startsWith(checksum(json), 1) ? json : null;
  }

  private static String checksum(byte[] json) {
    CRC32C crc = new CRC32C();
    crc.update(json);
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
