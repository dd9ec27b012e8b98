package io.raftkv.adapters.grpc.server;

import io.grpc.netty.shaded.io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelConfig;
import io.grpc.netty.shaded.io.netty.channel.RecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.util.UncheckedBooleanSupplier;
import io.raftkv.application.batching.Adaptation;
import java.util.function.LongSupplier;

/**
 * The reads of a connection in one turn of its event loop, limited by time. Netty would read a
 * megabyte, which may hold thousands of requests, while the other connections wait. Thread-safe.
 */
final class ReadTurns implements RecvByteBufAllocator {

  static final long TURN_NANOS = 1_000_000;

  private static final RecvByteBufAllocator BUFFERS =
      new AdaptiveRecvByteBufAllocator(64, 2 << 10, 16 << 10).maxMessagesPerRead(64);

  private final LongSupplier nanoTime;

  ReadTurns(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  @Override
  public ExtendedHandle newHandle() {
    return new Turn((ExtendedHandle) BUFFERS.newHandle());
  }

  private final class Turn extends DelegatingHandle implements ExtendedHandle {

    private final ExtendedHandle buffers;
    private long began;

    Turn(ExtendedHandle buffers) {
      super(buffers);
      this.buffers = buffers;
    }

    @Override
    public void reset(ChannelConfig config) {
      began = nanoTime.getAsLong();
      super.reset(config);
    }

    @Override
    public boolean continueReading() {
      return super.continueReading() && hasTime();
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier hasMore) {
      return buffers.continueReading(hasMore) && hasTime();
    }

    private boolean hasTime() {
      boolean hasTime = nanoTime.getAsLong() - began < TURN_NANOS;
      if (!hasTime) {
        Adaptation.READ_TURN.note();
      }
      return hasTime;
    }
  }
}
