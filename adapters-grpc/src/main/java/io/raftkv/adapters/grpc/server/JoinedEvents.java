package io.raftkv.adapters.grpc.server;

import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import java.util.ArrayList;
import java.util.List;

/**
 * The events of a revision that a client needs in one message. All but the first are kept as bytes,
 * which take a fraction of the memory. Not thread-safe.
 *
 * @param <E> the type of the events
 */
public final class JoinedEvents<E extends MessageLite> {
  private static final int OBJECTS_MAX = 2048;

  private final List<E> first = new ArrayList<>();
  private final UnknownFieldSet.Field.Builder rest = UnknownFieldSet.Field.newBuilder();
  private long bytes;

  public JoinedEvents() {}

  /** Appends an event. */
  public void add(E event) {
    bytes += event.getSerializedSize();
    if (first.size() < OBJECTS_MAX) {
      first.add(event);
    } else {
      rest.addLengthDelimited(event.toByteString());
    }
  }

  public long bytes() {
    return bytes;
  }

  /** Returns the events for the message's repeated field. */
  public List<E> first() {
    return first;
  }

  /**
   * Returns the other events. A message writes them last, and its reader adds them to that field.
   */
  public UnknownFieldSet rest(int fieldNumber) {
    return UnknownFieldSet.newBuilder().addField(fieldNumber, rest.build()).build();
  }
}
