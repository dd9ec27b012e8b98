package io.raftkv.client.cli.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.client.cli.transport.EventParser.Event;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests with the examples and rules of WHATWG, "HTML Living Standard", section 9.2.6. */
final class EventParserTest {
  private static List<Event> events(String stream) {
    byte[] bytes = stream.getBytes(StandardCharsets.UTF_8);
    List<Event> whole = new ArrayList<>();
    new EventParser(whole::add).feed(ByteBuffer.wrap(bytes));
    List<Event> single = new ArrayList<>();
    EventParser parser = new EventParser(single::add);
    for (int i = 0; i < bytes.length; i++) { // the network may split the stream anywhere
      parser.feed(ByteBuffer.wrap(bytes, i, 1));
    }
    assertEquals(whole, single);
    return whole;
  }

  private static Event message(String data) {
    return new Event("message", data, "");
  }

  @Test
  void joinsDataLines() {
    assertEquals(List.of(message("YHOO\n+2\n10")), events("data: YHOO\ndata: +2\ndata: 10\n\n"));
  }

  @Test
  void skipsCommentsAndKeepsIds() {
    String stream =
        ": test stream\n\ndata: first event\nid: 1\n\ndata:second event\nid\n\ndata:  third event\n\n";
    assertEquals(
        List.of(
            new Event("message", "first event", "1"),
            message("second event"),
            message(" third event")),
        events(stream));
  }

  @Test
  void acceptsEmptyDataAndDropsAnUnfinishedEvent() {
    assertEquals(List.of(message(""), message("\n")), events("data\n\ndata\ndata\n\ndata:"));
  }

  @Test
  void removesOneSpaceAfterTheColon() {
    assertEquals(List.of(message("test"), message("test")), events("data:test\n\ndata: test\n\n"));
  }

  @Test
  void acceptsAllLineEndsAndAByteOrderMark() {
    assertEquals(
        List.of(new Event("a", "1\n2", "7"), message("3"), message("\ufeff")).stream()
            .map(event -> new Event(event.type(), event.data(), "7"))
            .toList(),
        events("\ufeffevent: a\r\nid: 7\rdata: 1\ndata: 2\r\n\r\ndata: 3\r\rdata: \ufeff\n\n"));
  }

  @Test
  void keepsTheIdOfAnEventWithoutData() {
    assertEquals(
        List.of(new Event("message", "x", "5")), events("event: a\nid: 5\n\ndata: x\nfrob: y\n\n"));
  }

  @Test
  void ignoresAnIdWithANullCharacter() {
    assertEquals(List.of(message("x")), events("id: 1\u00002\ndata: x\n\n"));
  }
}
