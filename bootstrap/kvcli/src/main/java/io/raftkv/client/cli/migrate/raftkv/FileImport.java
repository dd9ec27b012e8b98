package io.raftkv.client.cli.migrate.raftkv;

import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.FileErrors;
import io.raftkv.client.cli.io.SeekableInput;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.terminal.TaskProgress;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The import of a file from {@code kvcli export}. Not thread-safe. */
public final class FileImport {
  private static final String NOTHING_WRITTEN = "; nothing was written";
  private static final String BYTE_ORDER_MARK = "\ufeff";

  private final Path file;
  private final FileChannel input;
  private final long start;
  private final long skip;
  private final long lines;
  private long keys;
  private long written;
  private long line;
  private long openExports; // those whose first line has come, but not their last

  /** The last line whose key the server has acknowledged. */
  private long done;

  /**
   * Checks the form of all lines. One open file serves all readings, even if another file takes its
   * name meanwhile.
   *
   * @param skip the number of lines that are imported already
   */
  public FileImport(Path file, FileChannel input, long skip) throws IOException {
    this.file = file;
    this.input = input;
    this.start = input.position();
    this.skip = skip;
    this.done = skip;
    forEach(_ -> keys++);
    this.lines = line;
    if (openExports != 0) {
      throw new CliException(
          CliException.USAGE,
          "%s lacks the %s of its export, so it was cut; export it again. If you have removed lines on purpose, remove the field mark, too%s"
              .formatted(file, openExports > 0 ? "end" : "beginning", NOTHING_WRITTEN));
    }
    if (skip > lines) {
      throw new CliException(
          CliException.USAGE, file + " has " + lines + " lines, fewer than --skip " + skip);
    }
  }

  /** Returns the number of keys after the skipped lines. */
  public long keys() {
    return keys;
  }

  public void forEach(Consumer<KeyState> each) {
    read(each, () -> NOTHING_WRITTEN);
  }

  /** Passes the keys to a writer, and says how to continue if that fails. */
  public void write(Consumer<List<KeyState>> writer, TaskProgress progress) {
    requireSameLines();
    progress.setTotal(keys);
    Consumer<List<KeyState>> counting =
        batch -> {
          try {
            writer.accept(batch);
          } catch (CliException error) {
            throw new CliException(error.exitCode(), error.text() + howToContinue());
          }
          written += batch.size();
          done = line - 1; // the key of this line has not fitted
          progress.setDone(written);
        };
    List<KeyState> last = ImportEntry.inBatches(each -> read(each, this::howToContinue), counting);
    requireSameLines();
    counting.accept(last);
  }

  private void requireSameLines() {
    if (line != lines) {
      throw new CliException(
          CliException.REFUSED,
          "%s changed during the import, from %s to %s lines; %s keys were written; import it again once it is complete"
              .formatted(file, lines, line, written));
    }
  }

  /** Returns how to continue. Keys with an unknown outcome are written again, without harm. */
  private String howToContinue() {
    String name = SeekableInput.isStream(file) ? file + " and the same input" : file.toString();
    return done == 0
        ? "; stopped at the first lines, start again with kvcli import " + name
        : "; stopped after line %s of %s, continue with kvcli import --skip %s %s"
            .formatted(done, lines, done, name);
  }

  /**
   * Reads the file, and passes on the keys after the skipped lines.
   *
   * @param consequence the end of an error message, which says how much is written
   */
  private void read(Consumer<KeyState> each, Supplier<String> consequence) {
    line = 0;
    try {
      // The reader stays open, because closing it would close the input.
      var reader = new BufferedReader(Channels.newReader(input.position(start), charset()));
      for (String text = reader.readLine(); text != null; text = reader.readLine()) {
        line++;
        String json = text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
        KeyState key =
            json.isBlank()
                ? null
                : KeyRecord.parse(json, isFirst -> openExports += isFirst ? 1 : -1);
        if (key != null && line > skip) {
          each.accept(key);
        }
      }
    } catch (KeyRecord.BadLine e) {
      throw new CliException(
          CliException.USAGE,
          "line %s of %s: %s".formatted(line, file, e.getMessage()) + consequence.get());
    } catch (CharacterCodingException e) {
      throw new CliException(
          CliException.USAGE,
          "%s is not UTF-8 text after line %s".formatted(file, line) + consequence.get());
    } catch (IOException e) {
      throw unreadable(file, e, consequence.get());
    }
  }

  /** Returns UTF-16 if the file has its byte-order mark, as those of Windows PowerShell do. */
  private Charset charset() throws IOException {
    ByteBuffer first = ByteBuffer.allocate(2);
    input.read(first, start);
    char mark = first.getChar(0);
    return mark == 0xfeff || mark == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
  }

  public static CliException unreadable(Path file, IOException why) {
    return unreadable(file, why, NOTHING_WRITTEN);
  }

  private static CliException unreadable(Path file, IOException why, String consequence) {
    return new CliException(
        CliException.USAGE, file + " could not be read: " + FileErrors.reason(why) + consequence);
  }
}
