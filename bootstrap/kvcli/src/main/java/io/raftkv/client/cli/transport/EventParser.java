package io.raftkv.client.cli.transport;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * A parser of server-sent events, which takes the bytes as they arrive. Not thread-safe.
 *
 * <p>Source: WHATWG, "HTML Living Standard", section 9.2.6, "Interpreting an event stream".
 */
final class EventParser {
  /**
   * The longest line, in bytes. A server sends no longer one, and an endless line would fill the
   * memory.
   */
  private static final int LINE_BYTES_MAX = 256 << 20;

  private final Consumer<Event> events;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final StringBuilder data = new StringBuilder();
  private String type = "";
  private String id = "";
  private boolean afterCarriageReturn;
  private boolean first = true;

  EventParser(Consumer<Event> events) {
    this.events = events;
  }

  /**
   * An event.
   *
   * @param type {@code message} if the server names no type
   * @param lastId the id from which a client resumes the stream; empty if the server has sent none
   */
  record Event(String type, String data, String lastId) {}

  /**
   * Parses the next bytes of the stream.
   *
   * @throws IllegalStateException if a line is too long
   */
  void feed(ByteBuffer bytes) {
    byte[] part = new byte[bytes.remaining()];
    bytes.get(part);
    int start = 0;
    for (int i = 0; i < part.length; i++) {
      byte next = part[i];
      if (next == '\r' || (next == '\n' && !afterCarriageReturn)) {
        append(part, start, i);
        String text = line.toString(StandardCharsets.UTF_8);
        line.reset();
        interpret(first && text.startsWith("\ufeff") ? text.substring(1) : text);
        first = false;
      }
      afterCarriageReturn = next == '\r';
      start = next == '\r' || next == '\n' ? i + 1 : start;
    }
    append(part, start, part.length);
  }

  private void append(byte[] part, int from, int to) {
    if (to - from > LINE_BYTES_MAX - line.size()) {
      throw new IllegalStateException("a line of over " + LINE_BYTES_MAX + " bytes");
    }
    line.write(part, from, to - from);
  }

  private void interpret(String text) {
    int colon = text.indexOf(':');
    if (text.isEmpty()) {
      dispatch();
    } else if (colon < 0) {
      field(text, "");
    } else if (colon > 0) { // a line that begins with a colon is a comment
      int begin = text.startsWith(" ", colon + 1) ? colon + 2 : colon + 1;
      field(text.substring(0, colon), text.substring(begin));
    }
  }

  private void field(String name, String value) {
    switch (name) {
      case "event" -> type = value;
      case "data" -> data.append(value).append('\n');
      case "id" -> id = value.indexOf('\0') < 0 ? value : id;
      default -> {
        // Other fields are ignored, also retry: SseWatch has its own pauses.
      }
    }
  }

  private void dispatch() {
    if (!data.isEmpty()) {
      data.setLength(data.length() - 1);
      events.accept(new Event(type.isEmpty() ? "message" : type, data.toString(), id));
    }
    data.setLength(0);
    type = "";
  }
}
