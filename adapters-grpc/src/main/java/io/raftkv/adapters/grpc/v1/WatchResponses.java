package io.raftkv.adapters.grpc.v1;

import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.WatchStream;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.problem.WatchProblems;
import io.raftkv.application.syntax.ResumeTokens;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.protocol.v1.WatchResponse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The responses of one watch of {@code raftkv.v1}. Only the thread of the watches uses them. */
final class WatchResponses implements WatchStream.Translation<WatchResponse> {
  private final WatchMessages messages;
  private final KeyRange range;
  private final boolean previous;
  private final boolean knowsShards;
  private boolean listing;
  private long lastRevision;

  WatchResponses(WatchMessages messages, WatchRequest request, WatchQuery query) {
    this.messages = messages;
    this.range = query.range();
    this.previous = request.getPrevious();
    this.knowsShards = request.getAcrossShards() || query.resume() != null;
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
      lastRevision = changed.of().revision();
    }
    WatchResponse response = messages.response(signal, previous);
    client.accept(
        after == null || listing
            ? response
            : response.toBuilder().setResumeToken(ResumeTokens.text(after, range)).build());
  }
}
