package io.raftkv.client.cli.command.lock;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.transport.HttpReply;
import io.raftkv.client.cli.transport.HttpTransport;
import io.raftkv.time.GoDuration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A lease that a thread renews until it is closed. Closing it ends the lease, which deletes its
 * keys. Thread-safe.
 */
final class LeaseKeepAlive implements AutoCloseable {
  private static final byte[] NOTHING = {};
  private static final int NOT_FOUND = 404;
  private static final int RENEWALS_PER_LIFE = 3;
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final CliContext cli;
  private final String id;
  private final long interval;
  private final CompletableFuture<String> lost = new CompletableFuture<>();
  private final Thread renewals;
  private volatile long endsAt;
  private final CountDownLatch closed = new CountDownLatch(1);

  private LeaseKeepAlive(CliContext cli, JsonNode lease, long sentAt) {
    this.cli = cli;
    this.id = lease.path("id").asText();
    this.interval = remaining(lease).dividedBy(RENEWALS_PER_LIFE).toMillis();
    this.endsAt = sentAt + remaining(lease).toNanos();
    this.renewals = Thread.ofPlatform().name("lease").daemon().unstarted(this::renewUntilClosed);
  }

  private static Duration remaining(JsonNode lease) {
    return GoDuration.parse(lease.path("remaining").asText())
        .orElseThrow(
            () -> new CliException(CliException.REFUSED, "the server's answer has no lease"));
  }

  /** Grants a lease and begins to renew it. */
  static LeaseKeepAlive grant(CliContext cli, String ttl) {
    return start(cli, "/leases", request(ttl));
  }

  /** Renews an existing lease. */
  static LeaseKeepAlive keep(CliContext cli, String id) {
    return start(cli, path(id) + "/renew", NOTHING);
  }

  /** Returns the body of the request that grants a lease. */
  static byte[] request(String ttl) {
    return PlainJson.of(PlainJson.fields("ttl", ttl));
  }

  private static LeaseKeepAlive start(CliContext cli, String target, byte[] body) {
    try (HttpTransport server = cli.connect()) {
      long sentAt = System.nanoTime();
      return start(cli, server.call("POST", target, body), sentAt);
    }
  }

  /**
   * Begins to renew the lease in a response.
   *
   * @param sentAt the {@link System#nanoTime} before the request was sent
   */
  static LeaseKeepAlive start(CliContext cli, HttpReply reply, long sentAt) {
    LeaseKeepAlive keepAlive = new LeaseKeepAlive(cli, reply.orFail().json(), sentAt);
    keepAlive.renewals.start();
    return keepAlive;
  }

  static String path(String id) {
    return "/leases/" + HttpTransport.escaped(id);
  }

  String id() {
    return id;
  }

  /** Returns the time for which the lease is sure to last, unless somebody revokes it. */
  Duration left() {
    return Duration.ofNanos(endsAt - System.nanoTime());
  }

  /** Returns the time between two renewals. */
  Duration interval() {
    return Duration.ofMillis(interval);
  }

  /** Returns a future that completes with the reason when the lease is lost. */
  CompletableFuture<String> lost() {
    return lost;
  }

  private void renewUntilClosed() {
    Duration limit = Duration.ofMillis(Math.max(interval, PAUSE.toMillis()));
    try (HttpTransport server = cli.connect(limit)) {
      long pause = millisUntilRenewal();
      while (closed.getCount() > 0 && !lost.isDone()) {
        long left = Math.max(1, (endsAt - System.nanoTime()) / 1_000_000);
        if (!closed.await(Math.min(pause, left), TimeUnit.MILLISECONDS)) {
          pause = renew(server) ? millisUntilRenewal() : PAUSE.toMillis();
        }
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  /** Counts from the last request, so that a slow response leaves no less time for the next one. */
  private long millisUntilRenewal() {
    return Math.clamp(left().toMillis() - (RENEWALS_PER_LIFE - 1) * interval, 0, interval);
  }

  /** Renews the lease once. Returns whether that succeeded. */
  private boolean renew(HttpTransport server) {
    long sentAt = System.nanoTime();
    String why;
    try {
      HttpReply reply = server.call("POST", path(id) + "/renew", NOTHING);
      if (reply.status() == NOT_FOUND) {
        lost.complete("the lease has ended");
        return false;
      }
      endsAt = sentAt + remaining(reply.orFail().json()).toNanos();
      return true;
    } catch (CliException error) {
      why = error.text();
    }
    if (System.nanoTime() - endsAt >= 0) {
      lost.complete("the lease could not be renewed in time: " + why);
    }
    return false;
  }

  /** Stops the renewals, but leaves the lease as it is. */
  void stop() {
    closed.countDown();
    renewals.interrupt();
  }

  @Override
  public void close() {
    stop();
    if (lost.isDone()) {
      return;
    }
    try (HttpTransport server = cli.connect()) {
      var _ = server.call("DELETE", path(id), NOTHING);
    } catch (CliException unreachable) {
      cli.hint("The lease " + id + " ends by itself: " + unreachable.text());
    }
  }
}
