package io.raftkv.adapters.raft.swap;

import io.raftkv.adapters.raft.peer.PeerCalls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The exchange of {@link SwapStatus} reports with other members. Thread-safe. */
record SwapCalls(PeerCalls peers) {

  /** Sends the report to all addresses at once, and returns the answers. Blocks for a second. */
  List<SwapStatus> ask(SwapStatus own, Collection<String> addresses) {
    List<CompletableFuture<@Nullable SwapStatus>> calls = new ArrayList<>();
    for (String address : addresses) {
      if (!address.equals(own.member().address())) {
        calls.add(
            peers
                .call(address, own.message(), PeerCalls.SHORT_TIMEOUT)
                .<@Nullable SwapStatus>handle((answer, _) -> SwapStatus.in(answer)));
      }
    }
    return calls.stream()
        .map(CompletableFuture::join)
        .filter(Objects::nonNull)
        .filter(one -> !one.member().equals(own.member()))
        .toList();
  }
}
