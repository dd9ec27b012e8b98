package io.raftkv.client;

import com.google.protobuf.MessageLite;
import io.grpc.ConnectivityState;
import io.raftkv.protocol.v1.DeleteRequest;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.GrantLeaseRequest;
import io.raftkv.protocol.v1.LockRequest;
import io.raftkv.protocol.v1.Operation;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.RevokeLeaseRequest;
import io.raftkv.protocol.v1.SetTtlRequest;
import io.raftkv.protocol.v1.TxnRequest;
import io.raftkv.protocol.v1.UnlockRequest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The streams that carry a busy client's small calls to one endpoint. No call waits for a stream:
 * if none has room, the call goes alone, and a few such calls within a second open another stream.
 * So a quiet client has none, and a server or proxy that cannot serve one costs only an attempt
 * every few seconds. Thread-safe.
 */
final class CallStreams {
  /** The calls that go alone within a second before a stream is opened. */
  static final int CALLS_BEFORE_STREAM = 8;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int STREAMS_MAX = 32;
  private static final int REQUEST_BYTES_MAX = 2 << 10;

  /** The size from which a request may wait for the server's memory. */
  private static final int UPLOAD_BYTES = 16 << 10;

  /** The size of the largest message of a stream, with room to spare. */
  private static final int RESPONSE_BYTES_MAX = 256 << 10;

  private static final Set<Class<?>> CARRIED =
      Set.of(
          GetRequest.class,
          PutRequest.class,
          DeleteRequest.class,
          SetTtlRequest.class,
          GrantLeaseRequest.class,
          RevokeLeaseRequest.class,
          LockRequest.class,
          UnlockRequest.class);

  private final List<CallStream> streams = new CopyOnWriteArrayList<>();
  private final AtomicInteger uploads = new AtomicInteger();
  private volatile long getsResumeAt = System.nanoTime();
  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below
  private long countedSince = System.nanoTime();
  private int callsAlone;

  /**
   * Returns whether a client may send a request in a stream. Interceptors and supplied credentials
   * expect a call for each request. A transaction that reads may have a large response.
   */
  static boolean mayCarry(ClientSettings settings, Endpoint endpoint, MessageLite request) {
    return (CARRIED.contains(request.getClass())
            || (request instanceof TxnRequest txn && !reads(txn)))
        && request.getSerializedSize() <= REQUEST_BYTES_MAX
        && settings.interceptors().isEmpty()
        && !settings.credentials().isSupplied()
        && settings.maxMessageBytes() >= RESPONSE_BYTES_MAX
        && !endpoint.name().startsWith(Channels.IN_PROCESS);
  }

  private static boolean reads(TxnRequest txn) {
    return txn.getThenList().stream().anyMatch(Operation::hasGet)
        || txn.getOtherwiseList().stream().anyMatch(Operation::hasGet);
  }

  /** Returns whether a request must be reported to {@link #countUploads} while it is under way. */
  static boolean isUpload(Object request) {
    return request instanceof MessageLite message && message.getSerializedSize() > UPLOAD_BYTES;
  }

  /**
   * Counts large requests. While these wait, the server narrows the windows of their connection, so
   * the messages of a stream would wait, too.
   */
  void countUploads(int change) {
    uploads.addAndGet(change);
  }

  /** Lets gets go alone for a while, since each get of a large value would be made twice. */
  void pauseGets() {
    getsResumeAt = System.nanoTime() + CallStream.LIFE_NANOS;
  }

  /** Sends the attempt in a stream, and returns what cancels it; null if it must go alone. */
  @Nullable Runnable carry(CarriedAttempt<?, ?> call, ClientThreads threads) {
    if (uploads.get() > 0
        || (call.request() instanceof GetRequest && System.nanoTime() - getsResumeAt < 0)
        || call.attempt().endpoint().channel().getState(false) != ConnectivityState.READY) {
      return null;
    }
    String token = CredentialSource.tokenIn(call.headers());
    for (CallStream stream : streams) {
      Runnable cancellation = stream.add(call, token);
      if (cancellation != null) {
        return cancellation;
      }
    }
    if (needsStream()) {
      CallStream stream =
          new CallStream(call.attempt().endpoint(), token, threads, streams::remove);
      streams.add(stream);
      stream.open(call.headers());
    }
    return null;
  }

  private boolean needsStream() {
    lock.lock();
    try {
      long now = System.nanoTime();
      if (now - countedSince > SECOND_NANOS) {
        countedSince = now;
        callsAlone = 0;
      }
      boolean isNeeded =
          ++callsAlone >= CALLS_BEFORE_STREAM
              && streams.size() < STREAMS_MAX
              && streams.stream().allMatch(CallStream::isConfirmed);
      if (isNeeded) {
        callsAlone = 0;
      }
      return isNeeded;
    } finally {
      lock.unlock();
    }
  }

  /** Sends no further call in the present streams, whose node may be the wrong one by now. */
  void retire() {
    streams.forEach(CallStream::retireIfConfirmed);
  }

  /** Returns whether a stream takes calls now. */
  boolean isOpen() {
    return streams.stream().anyMatch(CallStream::isConfirmed);
  }
}
