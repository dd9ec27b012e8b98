package io.raftkv.benchmarks.cluster;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Many watches on one server, spread over several connections, and a writer. Each value holds the
 * time at which its write was due, so each event shows its delay. Messages are handled as bytes, so
 * the same class works for RaftKV and etcd.
 */
final class Watchers implements AutoCloseable {
  private static final int CONNECTIONS = 10;
  private static final int DIGITS = 3;
  private static final String MARK = "@@@@";
  private static final int TIME_DIGITS = 19;
  private static final int VALUE_BYTES = 100;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Histogram micros = new ConcurrentHistogram(DIGITS);
  private final AtomicLong delivered = new AtomicLong();
  private final AtomicReference<@Nullable Status> error = new AtomicReference<>();

  /** Creates the channels, which connect when they are first used. */
  Watchers(URI server) {
    for (int i = 0; i < CONNECTIONS; i++) {
      channels.add(
          ManagedChannelBuilder.forAddress(server.getHost(), server.getPort())
              .usePlaintext()
              .build());
    }
  }

  /** Opens the watches, and waits until the server has confirmed each of them. */
  void open(int count, IntFunction<GrpcCall> watch) throws InterruptedException {
    CountDownLatch opened = new CountDownLatch(count);
    for (int i = 0; i < count; i++) {
      start(channels.get(i % CONNECTIONS), watch.apply(i), new Watch(opened), Integer.MAX_VALUE);
    }
    if (!opened.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new IllegalStateException(
          opened.getCount() + " watches were not opened: " + error.get());
    }
  }

  private static void start(
      ManagedChannel channel, GrpcCall what, ClientCall.Listener<byte[]> listener, int messages) {
    ClientCall<byte[], byte[]> call = channel.newCall(method(what), CallOptions.DEFAULT);
    call.start(listener, new Metadata());
    call.request(messages);
    call.sendMessage(what.bytes());
    if (!what.staysOpen()) {
      call.halfClose();
    }
  }

  private static MethodDescriptor<byte[], byte[]> method(GrpcCall call) {
    return MethodDescriptor.newBuilder(new Raw(), new Raw())
        .setType(MethodDescriptor.MethodType.UNKNOWN)
        .setFullMethodName(call.path().substring(1))
        .build();
  }

  /** Passes messages through as bytes. */
  private static final class Raw implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Listens to one watch. The first message confirms that the watch is open. */
  private final class Watch extends ClientCall.Listener<byte[]> {
    private final CountDownLatch opened;
    private boolean open;

    Watch(CountDownLatch opened) {
      this.opened = opened;
    }

    @Override
    public void onMessage(byte[] message) {
      if (!open) {
        open = true;
        opened.countDown();
      }
      count(new String(message, StandardCharsets.ISO_8859_1));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      error.compareAndSet(null, status);
    }
  }

  private void count(String message) {
    long now = System.nanoTime();
    int at = message.indexOf(MARK);
    while (at >= 0) {
      int time = at + MARK.length();
      long due = Long.parseLong(message.substring(time, time + TIME_DIGITS));
      micros.recordValue(Math.max(0, (now - due) / 1_000));
      delivered.incrementAndGet();
      at = message.indexOf(MARK, time);
    }
  }

  /**
   * The result of some writes.
   *
   * @param writes the number of writes, all acknowledged
   * @param events the number of events that all watches received
   * @param p50Micros the median delay of an event
   * @param p99Micros the 99th percentile of the delays
   */
  record Seen(int writes, long events, double p50Micros, double p99Micros) {}

  /**
   * Writes at a fixed rate, whether or not the server keeps up. Waits until every write is
   * acknowledged and every event has arrived.
   *
   * @param eventsPerWrite the number of events that each write causes
   */
  Seen write(int writes, int perSecond, int eventsPerWrite, Put put) throws InterruptedException {
    long before = delivered.get();
    micros.reset();
    CountDownLatch acknowledged = new CountDownLatch(writes);
    long interval = TimeUnit.SECONDS.toNanos(1) / perSecond;
    long due = System.nanoTime();
    for (int i = 0; i < writes; i++) {
      due += interval;
      while (System.nanoTime() < due) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      String value = MARK + String.format("%0" + TIME_DIGITS + "d", due);
      GrpcCall call = put.of(i, value + "x".repeat(VALUE_BYTES - value.length()));
      start(channels.get(i % CONNECTIONS), call, new Written(acknowledged), 2);
    }
    long expected = before + (long) writes * eventsPerWrite;
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (acknowledged.getCount() > 0 || delivered.get() < expected) {
      if (System.nanoTime() > end || error.get() != null) {
        throw new IllegalStateException(
            "%d writes not acknowledged, %d of %d events: %s"
                .formatted(
                    acknowledged.getCount(), delivered.get() - before, expected, error.get()));
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
    return new Seen(
        writes,
        delivered.get() - before,
        micros.getValueAtPercentile(50),
        micros.getValueAtPercentile(99));
  }

  /** Creates the call for the n-th write. */
  interface Put {
    GrpcCall of(int n, String value);
  }

  private final class Written extends ClientCall.Listener<byte[]> {
    private final CountDownLatch acknowledged;

    Written(CountDownLatch acknowledged) {
      this.acknowledged = acknowledged;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (status.isOk()) {
        acknowledged.countDown();
      } else {
        error.compareAndSet(null, status);
      }
    }
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    try {
      for (ManagedChannel channel : channels) {
        var _ = channel.awaitTermination(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
