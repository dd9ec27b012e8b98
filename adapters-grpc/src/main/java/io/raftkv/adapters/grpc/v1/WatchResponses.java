package io.raftkv.adapters.grpc.v1;

import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.WatchStream;
import io.raftkv.adapters.grpc.server.JoinedEvents;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.problem.WatchProblems;
import io.raftkv.application.syntax.ResumeTokens;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.protocol.v1.WatchResponse;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The responses of one watch of {@code raftkv.v1}. Only the thread of the watches uses them. */
final class WatchResponses implements WatchStream.Translation<WatchResponse> {
  private final WatchMessages messages;
  private final KeyRange range;
  private final boolean previous;
  private final boolean knowsShards;
  private final boolean joinsParts;
  private @Nullable JoinedEvents<WatchResponse.Event> joined;
  private long previousRoom = WatchMessages.PREVIOUS_BYTES_MAX;
  private boolean listing;
  private long lastRevision;

  WatchResponses(WatchMessages messages, WatchRequest request, WatchQuery query) {
    this.messages = messages;
    this.range = query.range();
    this.previous = request.getPrevious();
    this.knowsShards = request.getAcrossShards() || query.resume() != null;
    this.joinsParts = !request.getFragment();
    this.listing = query.initial();
  }

  @Override
  public long previousBytes() {
    return previous ? WatchMessages.PREVIOUS_BYTES_MAX : 0;
  }

  @Override
  public void send(
      WatchSignal signal, @Nullable ResumeToken after, Consumer<WatchResponse> client) {
    if (signal instanceof WatchSignal.Initial part) {
      listing = !part.last();
    }
    if (signal instanceof WatchSignal.Changed changed && !knowsShards) {
      if (changed.of().revision() <= lastRevision) {
        // The client would take the change for a repeated one, and drop it.
        throw new CallException(WatchProblems.revisionsGoBack());
      }
      lastRevision = changed.hasMore() ? lastRevision : changed.of().revision();
    }
    WatchResponse response = messages.response(signal, previous, previousRoom);
    if (response.getChanges().getFragment()) {
      takePart(response, client);
      return;
    }
    previousRoom = WatchMessages.PREVIOUS_BYTES_MAX;
    if (joined != null) {
      response.getChanges().getEventsList().forEach(joined::add);
      WatchResponse.Changes.Builder whole =
          response.getChanges().toBuilder()
              .clearEvents()
              .addAllEvents(joined.first())
              .setUnknownFields(joined.rest(WatchResponse.Changes.EVENTS_FIELD_NUMBER));
      response = WatchResponse.newBuilder().setChanges(whole).build();
      joined = null;
    }
    client.accept(
        after == null || listing
            ? response
            : response.toBuilder().setResumeToken(ResumeTokens.text(after, range)).build());
  }

  private void takePart(WatchResponse part, Consumer<WatchResponse> client) {
    List<WatchResponse.Event> events = part.getChanges().getEventsList();
    events.forEach(event -> previousRoom -= event.getPrevious().getValue().size());
    if (joinsParts) {
      joined = joined == null ? new JoinedEvents<>() : joined;
      events.forEach(joined::add);
    } else {
      client.accept(part);
    }
  }

  @Override
  public boolean joinsParts() {
    return joinsParts;
  }

  @Override
  public long joinedBytes() {
    return joined == null ? 0 : joined.bytes();
  }
}
