package io.raftkv.adapters.raft.peer;

import io.raftkv.adapters.raft.link.PeerConnectionException;
import io.raftkv.application.port.MalformedBytesException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusException;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;

/** The calls of one group to the same group on other nodes, by address. Safe for any thread. */
public final class PeerCalls {
  /**
   * The longest silence during a snapshot. A peer whose disk hangs keeps the connection alive, so
   * the connection itself never times out.
   */
  private static final Duration SILENCE = Duration.ofSeconds(30);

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
   * Sends a question to the node at the address.
   *
   * @return the answer; fails with {@link PeerUnreachableException} if there is none in time. It
   *     completes on a network thread, so long work must move to another thread
   */
  public CompletableFuture<PeerMessage> call(
      String address, PeerMessage question, Duration deadline) {
    CompletableFuture<PeerMessage> reply = new CompletableFuture<>(); // fails without a wrapper
    var _ =
        connections
            .to(address)
            .ask(group, question.toBytes(), deadline)
            .whenComplete(
                (answer, fault) -> {
                  if (answer == null) {
                    reply.completeExceptionally(unreachable(address, fault));
                    return;
                  }
                  try {
                    reply.complete(PeerMessage.of(answer));
                  } catch (MalformedBytesException e) {
                    reply.completeExceptionally(e);
                  }
                });
    return reply;
  }

  /** Sends a question as {@link #call} does, but waits for a node that is still starting. */
  public CompletableFuture<PeerMessage> callWhenReady(
      String address, PeerMessage question, Duration deadline) {
    CompletableFuture<PeerMessage> reply = new CompletableFuture<>();
    callUntil(System.nanoTime() + deadline.toNanos(), address, question, reply);
    return reply;
  }

  private void callUntil(
      long end, String address, PeerMessage question, CompletableFuture<PeerMessage> reply) {
    var _ =
        call(address, question, Duration.ofNanos(end - System.nanoTime()))
            .whenComplete(
                (answer, fault) -> {
                  if (answer != null) {
                    reply.complete(answer);
                  } else if (!(fault instanceof PeerUnreachableException why) || why.wasSent()) {
                    reply.completeExceptionally(fault);
                  } else if (end - System.nanoTime() <= PAUSE.toNanos()) {
                    reply.completeExceptionally(
                        new PeerUnreachableException(address, "timed out", false, fault));
                  } else {
                    CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                        .execute(() -> callUntil(end, address, question, reply));
                  }
                });
  }

  /**
   * Opens the snapshot of the node at the address. The caller reads and closes the stream. Reading
   * blocks. It fails if the peer fails or sends nothing for half a minute.
   */
  public InputStream snapshot(String address, PeerMessage.FetchSnapshot question)
      throws IOException {
    return snapshot(address, question, SILENCE);
  }

  InputStream snapshot(String address, PeerMessage.FetchSnapshot question, Duration silence)
      throws IOException {
    try {
      return connections.to(address).snapshot(group, question.toBytes(), silence);
    } catch (IOException e) {
      throw unreachable(address, e);
    }
  }

  static PeerUnreachableException unreachable(String address, Throwable fault) {
    Throwable cause =
        fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
    return new PeerUnreachableException(address, reason(cause), wasSent(cause), cause);
  }

  /** Returns the reason on one line. The descriptions of gRPC may hold stack traces. */
  private static String reason(Throwable fault) {
    String text = fault.getMessage();
    if (fault instanceof StatusException || fault instanceof StatusRuntimeException) {
      Status status = Status.fromThrowable(fault);
      if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
        return "timed out";
      }
      Throwable cause = status.getCause();
      text = cause instanceof IOException ? cause.getMessage() : status.getDescription();
    }
    return text == null
        ? fault.getClass().getSimpleName()
        : text.lines().findFirst().orElse(fault.getClass().getSimpleName());
  }

  /** Returns whether the node may have got the question. */
  private static boolean wasSent(Throwable fault) {
    if (fault instanceof PeerConnectionException link) {
      return link.wasSent();
    }
    for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException
          || cause instanceof NoRouteToHostException
          || cause instanceof UnknownHostException) {
        return false;
      }
    }
    return true;
  }
}
