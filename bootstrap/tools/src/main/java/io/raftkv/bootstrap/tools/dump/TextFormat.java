package io.raftkv.bootstrap.tools.dump;

import io.raftkv.bootstrap.tools.text.Quoted;
import io.raftkv.bootstrap.tools.text.ShardText;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.KeyRange;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The dump for people and grep: {@code name=value} with blanks between, and items in brackets. */
final class TextFormat implements DumpFormat {
  /** The names that differ from those in JSON. */
  private static final Map<String, String> NAMES =
      Map.of(
          "created_at", "created",
          "durable_index", "durable",
          "lapsed", "keys",
          "proposed_at", "proposed",
          "user_id", "user");

  private final Writer out;
  private String separator = "";

  /** Creates the format for a buffered writer, which the caller flushes. */
  TextFormat(Writer out) {
    this.out = out;
  }

  private void append(String word) throws IOException {
    out.write(separator);
    out.write(word);
    separator = " ";
  }

  /** Appends text that the next word follows without a blank. */
  private void prefix(String text) throws IOException {
    append(text);
    separator = "";
  }

  @Override
  public void segment(String file) throws IOException {
    out.write("segment " + Quoted.line(file) + "\n");
  }

  @Override
  public void beginLine() {
    separator = "";
  }

  @Override
  public void endLine() throws IOException {
    out.write('\n');
  }

  @Override
  public void field(String name, String value) throws IOException {
    append(NAMES.getOrDefault(name, name) + "=" + value);
  }

  @Override
  public void field(String name, long value) throws IOException {
    field(name, Long.toString(value));
  }

  @Override
  public void flag(String name, boolean value) throws IOException {
    if (value) {
      append(name);
    }
  }

  @Override
  public void bytes(String name, ByteBuffer bytes) throws IOException {
    field(name, Quoted.of(bytes));
  }

  @Override
  public void word(String name, String value) throws IOException {
    append(value);
  }

  @Override
  public void jsonOnly(String name, @Nullable String value) {}

  @Override
  public void textOnly(String word) throws IOException {
    append(word);
  }

  @Override
  public <T> void list(String name, List<T> items, Item<T> fields) throws IOException {
    field(name, items.size());
    inBrackets(items, fields);
  }

  private <T> void inBrackets(List<T> items, Item<T> fields) throws IOException {
    for (T item : items) {
      prefix("[");
      fields.write(item);
      out.write(']');
    }
  }

  @Override
  public void words(String name, List<String> words) throws IOException {
    list(name, words, this::append);
  }

  @Override
  public void position(int command, int commands) throws IOException {
    if (commands != 1) {
      field("command", command + "/" + commands);
    }
  }

  @Override
  public void request(RequestId id) throws IOException {
    field("request", id.client() + "/" + id.sequence());
  }

  @Override
  public void precondition(Precondition condition) throws IOException {
    switch (condition) {
      case Precondition.None _ -> {}
      case Precondition.Exists _ -> field("if", "exists");
      case Precondition.Absent _ -> field("if", "absent");
      case Precondition.VersionIs(long version) -> field("if", "version:" + version);
      case Precondition.RevisionIn(List<Long> in) ->
          field(
              "if",
              "revision:" + in.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }
  }

  @Override
  public void range(KeyRange range) throws IOException {
    append(ShardText.range(range));
  }

  @Override
  public void ranges(List<KeyRange> ranges) throws IOException {
    inBrackets(ranges, this::range);
  }

  @Override
  public void owner(LeaseOwner owner) throws IOException {
    prefix("root=");
    if (owner.root() == null) {
      append("none");
    } else {
      key(owner.root());
    }
  }
}
