package io.raftkv.bootstrap.tools.dump;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The dump for programs: one JSON object in ASCII on each line. */
final class JsonFormat implements DumpFormat {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(JsonWriteFeature.ESCAPE_NON_ASCII) // no control sequences for a terminal
          .build();

  private final Writer out;
  private final JsonGenerator json;

  /** Creates the format for a buffered writer, which the caller flushes. */
  JsonFormat(Writer out) throws IOException {
    this.out = out;
    this.json = FACTORY.createGenerator(out);
    json.setPrettyPrinter(new MinimalPrettyPrinter("")); // line breaks are written here
  }

  @Override
  public void segment(String file) {} // every line names its file

  @Override
  public void beginLine() throws IOException {
    json.writeStartObject();
  }

  @Override
  public void endLine() throws IOException {
    json.writeEndObject();
    json.flush();
    out.write('\n');
  }

  @Override
  public void field(String name, String value) throws IOException {
    json.writeStringField(name, value);
  }

  @Override
  public void field(String name, long value) throws IOException {
    json.writeNumberField(name, value);
  }

  @Override
  public void flag(String name, boolean value) throws IOException {
    json.writeBooleanField(name, value);
  }

  /** Writes bytes as text if they are UTF-8, otherwise as {@code NAME_base64}. */
  @Override
  public void bytes(String name, ByteBuffer bytes) throws IOException {
    try {
      field(name, StandardCharsets.UTF_8.newDecoder().decode(bytes.duplicate()).toString());
    } catch (CharacterCodingException binary) {
      byte[] copy = new byte[bytes.remaining()];
      bytes.duplicate().get(copy);
      field(name + "_base64", Base64.getEncoder().encodeToString(copy));
    }
  }

  @Override
  public void word(String name, String value) throws IOException {
    field(name, value);
  }

  @Override
  public void jsonOnly(String name, @Nullable String value) throws IOException {
    json.writeStringField(name, value);
  }

  @Override
  public void textOnly(String word) {}

  @Override
  public <T> void list(String name, List<T> items, Item<T> fields) throws IOException {
    array(
        name,
        items,
        item -> {
          json.writeStartObject();
          fields.write(item);
          json.writeEndObject();
        });
  }

  private <T> void array(String name, List<T> items, Item<T> element) throws IOException {
    json.writeArrayFieldStart(name);
    for (T item : items) {
      element.write(item);
    }
    json.writeEndArray();
  }

  @Override
  public void words(String name, List<String> words) throws IOException {
    array(name, words, json::writeString);
  }

  @Override
  public void position(int command, int commands) throws IOException {
    field("command", command);
    field("commands", commands);
  }

  @Override
  public void request(RequestId id) throws IOException {
    field("request_client", id.client());
    field("request_sequence", id.sequence());
  }

  @Override
  public void precondition(Precondition condition) throws IOException {
    switch (condition) {
      case Precondition.None _ -> {}
      case Precondition.Exists _ -> field("if", "exists");
      case Precondition.Absent _ -> field("if", "absent");
      case Precondition.VersionIs(long version) -> {
        field("if", "version");
        field("if_version", version);
      }
      case Precondition.RevisionIn(List<Long> revisions) -> {
        field("if", "revision");
        array("if_revisions", revisions, json::writeNumber);
      }
    }
  }

  @Override
  public void range(KeyRange range) throws IOException {
    Key from = range.from();
    Key to = range.to();
    if (from != null) {
      bytes(range.fromInclusive() ? "from" : "after", from.asReadOnlyBuffer());
    }
    if (to != null) {
      bytes(range.toInclusive() ? "to" : "before", to.asReadOnlyBuffer());
    }
  }

  @Override
  public void ranges(List<KeyRange> ranges) throws IOException {
    list("ranges", ranges, this::range);
  }

  /** Writes the owner of a lease. It has the root as its key, unless its users have no root. */
  @Override
  public void owner(LeaseOwner owner) throws IOException {
    json.writeObjectFieldStart("owner");
    if (owner.root() != null) {
      key(owner.root());
    }
    json.writeEndObject();
  }
}
