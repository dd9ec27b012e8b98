package io.raftkv.client.cli.transport;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Selects the server for a request among several. It asks each server whether it is ready, so that
 * a stopped or removed server never gets a write, whose outcome would be unknown. A server that
 * does not answer soon does not hold up the others.
 */
final class EndpointSelector {
  /** The time after which the next server is asked as well. */
  private static final long HEAD_START_MILLIS = 1_000;

  /** The codes of servers that do not serve before somebody repairs them. */
  private static final Set<String> OUT_OF_USE_CODES =
      Set.of(
          "joining",
          "removed",
          "diverged",
          "outdated",
          "log_failed",
          "draining",
          "setting_missing");

  private final Function<URI, CompletableFuture<HttpResponse<byte[]>>> probe;
  private final Duration timeout;

  /**
   * Creates a selector.
   *
   * @param probe sends {@code GET /ready} to a server
   * @param timeout the longest time to wait for the first response
   */
  EndpointSelector(Function<URI, CompletableFuture<HttpResponse<byte[]>>> probe, Duration timeout) {
    this.probe = probe;
    this.timeout = timeout;
  }

  /** The states of a server, from the best to the worst. */
  enum State {
    READY,
    /** The server is not ready, but may be soon, for example after an election. */
    SOON_READY,
    /** The server is out of use, or the response is not from a RaftKV server. */
    OUT_OF_USE,
    /** The server did not answer. */
    SILENT
  }

  /**
   * A server with its state.
   *
   * @param reason the reason why the server is not ready, for messages
   */
  record Candidate(URI server, State state, String reason) {}

  /**
   * Asks the servers in turn, until one is ready. Returns all that were asked, the best one first.
   *
   * @param anyResponse whether a server that answers is good enough, even if it is not ready
   */
  List<Candidate> candidates(List<URI> servers, boolean anyResponse) throws InterruptedException {
    BlockingQueue<Candidate> results = new LinkedBlockingQueue<>();
    List<Candidate> found = new ArrayList<>();
    List<CompletableFuture<?>> probes = new ArrayList<>();
    long end = System.nanoTime() + timeout.toNanos();
    long headStart = anyResponse ? timeout.toMillis() / servers.size() : HEAD_START_MILLIS;
    boolean responded = false;
    while (found.size() < servers.size()) {
      if (probes.size() < servers.size()) {
        URI server = servers.get(probes.size());
        CompletableFuture<HttpResponse<byte[]>> response = probe.apply(server);
        probes.add(response);
        var _ =
            response.whenComplete((reply, error) -> results.add(candidate(server, reply, error)));
      }
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      boolean others = responded || probes.size() < servers.size();
      Candidate next =
          results.poll(others ? Math.min(left, headStart) : left, TimeUnit.MILLISECONDS);
      if (next != null) {
        found.add(next);
        responded |= next.state() != State.SILENT;
        if (next.state() == State.READY || (anyResponse && responded)) {
          break;
        }
      } else if (probes.size() == servers.size()) {
        break;
      }
    }
    probes.forEach(response -> response.cancel(true)); // has no effect on those that have ended
    addSilent(found, servers.subList(0, probes.size()));
    found.sort((one, other) -> one.state().compareTo(other.state()));
    return found;
  }

  private void addSilent(List<Candidate> found, List<URI> probed) {
    for (URI server : probed) {
      if (found.stream().noneMatch(candidate -> candidate.server().equals(server))) {
        found.add(new Candidate(server, State.SILENT, server + " did not answer in time"));
      }
    }
  }

  private Candidate candidate(
      URI server, @Nullable HttpResponse<byte[]> response, @Nullable Throwable error) {
    if (response == null) {
      Throwable cause = error != null && error.getCause() != null ? error.getCause() : error;
      IOException reason = cause instanceof IOException lost ? lost : new IOException(cause);
      return new Candidate(server, State.SILENT, CallErrors.reason(server, reason, timeout));
    }
    HttpReply reply = HttpReply.of(response);
    if (!NonRaftKvDetector.hasStatus(reply)) {
      String what =
          reply.isProxyFailure()
              ? CallErrors.proxyFailure(server, reply.status())
              : NonRaftKvDetector.describe(server, reply);
      return new Candidate(server, State.OUT_OF_USE, what);
    }
    if (reply.status() < 300) {
      return new Candidate(server, State.READY, "");
    }
    boolean outOfUse = OUT_OF_USE_CODES.contains(reply.json().path("code").asText());
    return new Candidate(
        server,
        outOfUse ? State.OUT_OF_USE : State.SOON_READY,
        server + ": " + reply.json().path("error").asText());
  }
}
