package io.raftkv.adapters.raft.peer;

import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.options.PeerObserver;
import io.raftkv.adapters.raft.rpc.PeerUnreachableException;
import io.raftkv.application.port.MalformedBytesException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The calls of one group to the same group on other nodes, by address. Thread-safe. */
public final class PeerCalls {

  /** The time in which a node must answer a simple request, such as one for its status. */
  public static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The longest silence during a snapshot. A peer whose disk hangs keeps the connection alive, so
   * the connection itself never times out.
   */
  private static final Duration SILENCE = Duration.ofSeconds(30);

  /** The time after a break in which a transfer is resumed. */
  private static final Duration RESUME_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration RESUME_PAUSE = Duration.ofMillis(200);

  /** The pause between two attempts to reach a node that is still starting. */
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final PeerChannels connections;
  private final String group;

  /**
   * Creates calls over these connections.
   *
   * @param group the name of the group, which every call carries
   */
  public PeerCalls(PeerChannels connections, String group) {
    this.connections = connections;
    this.group = group;
  }

  /**
   * Sends a request to the node at the address.
   *
   * @return the response; fails with {@link PeerUnreachableException} if there is none in time. It
   *     completes on a network thread, so long work must move to another thread
   */
  public CompletableFuture<PeerMessage> call(
      String address, PeerMessage request, Duration deadline) {
    CompletableFuture<PeerMessage> reply = new CompletableFuture<>(); // fails without a wrapper
    var _ =
        connections
            .to(address)
            .sendRequest(group, request.toBytes(), deadline)
            .whenComplete(
                (response, error) -> {
                  if (response == null) {
                    reply.completeExceptionally(PeerUnreachableException.of(address, error));
                    return;
                  }
                  try {
                    reply.complete(PeerMessage.of(response));
                  } catch (MalformedBytesException e) {
                    reply.completeExceptionally(e);
                  }
                });
    return reply;
  }

  /**
   * Sends a request for a node's status as {@link #call} does. Only the first group tells the
   * node's observer, since a healthy node may have no replica of a shard yet.
   */
  public CompletableFuture<PeerMessage> probe(String nodeId, String address, PeerMessage request) {
    PeerObserver observer =
        group.isEmpty() ? connections.identify(nodeId, address) : PeerObserver.NONE;
    long began = System.nanoTime();
    CompletableFuture<PeerMessage> reply = new CompletableFuture<>(); // fails without a wrapper
    var _ =
        call(address, request, SHORT_TIMEOUT)
            .whenComplete(
                (response, error) -> {
                  if (response == null) {
                    observer.failed();
                    reply.completeExceptionally(error);
                  } else {
                    observer.answered(System.nanoTime() - began);
                    reply.complete(response);
                  }
                });
    return reply;
  }

  /** Sends a request as {@link #call} does, but waits for a node that is still starting. */
  public CompletableFuture<PeerMessage> callWhenReady(
      String address, PeerMessage request, Duration deadline) {
    CompletableFuture<PeerMessage> reply = new CompletableFuture<>();
    callUntil(System.nanoTime() + deadline.toNanos(), address, request, reply);
    return reply;
  }

  private void callUntil(
      long end, String address, PeerMessage request, CompletableFuture<PeerMessage> reply) {
    var _ =
        call(address, request, Duration.ofNanos(end - System.nanoTime()))
            .whenComplete(
                (response, error) -> {
                  if (response != null) {
                    reply.complete(response);
                  } else if (!(error instanceof PeerUnreachableException why) || why.wasSent()) {
                    reply.completeExceptionally(error);
                  } else if (end - System.nanoTime() <= PAUSE.toNanos()) {
                    reply.completeExceptionally(
                        new PeerUnreachableException(address, "timed out", false, error));
                  } else {
                    CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                        .execute(() -> callUntil(end, address, request, reply));
                  }
                });
  }

  /**
   * Opens the snapshot of the node at the address. The caller reads and closes the stream. Reading
   * blocks, and continues after a broken connection. It fails if the peer refuses, or sends nothing
   * for half a minute.
   *
   * @param peerLeads false ends the attempts to resume, so that a new leader can send its snapshot
   */
  public InputStream snapshot(
      String address, PeerMessage.FetchSnapshot request, BooleanSupplier peerLeads)
      throws IOException {
    UUID transfer = UUID.randomUUID();
    ResumingStream.Opener opener =
        offset ->
            stream(address, new PeerMessage.TransferSnapshot(request, transfer, offset), SILENCE);
    return awaitFirstByte(new ResumingStream(opener, peerLeads, RESUME_TIMEOUT, RESUME_PAUSE));
  }

  private static InputStream awaitFirstByte(InputStream in) throws IOException {
    try {
      return new SequenceInputStream(new ByteArrayInputStream(in.readNBytes(1)), in);
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  InputStream stream(String address, PeerMessage request, Duration silence) throws IOException {
    try {
      return connections.to(address).snapshot(group, request.toBytes(), silence);
    } catch (IOException e) {
      throw PeerUnreachableException.of(address, e);
    }
  }
}
