package io.raftkv.benchmarks.micro;

import io.raftkv.adapters.storage.codec.BatchDecoder;
import io.raftkv.adapters.storage.codec.BatchEncoder;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.benchmarks.store.Dataset;
import io.raftkv.domain.command.CommandBatch;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Threads;

/** Measures how long it takes to encode a batch of puts as a log entry, and to decode the entry. */
@State(Scope.Benchmark)
@Threads(1)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@SuppressWarnings("NullAway.Init") // JMH calls the setup first
public class CodecBenchmark {
  /** The number of puts in the batch. */
  @Param({"1", "100"})
  int puts;

  private CommandBatch batch;
  private ByteBuffer encoded;

  /** Creates the batch and its encoded form. */
  @Setup(Level.Trial)
  public void make() {
    batch =
        new CommandBatch(
            1,
            Dataset.puts(0, puts).stream()
                .<io.raftkv.domain.command.Command>map(put -> put)
                .toList());
    encoded = encode();
  }

  /** Encodes the batch, as an append to the log does. */
  @Benchmark
  public ByteBuffer encode() {
    ByteBuffer out = ByteBuffer.allocate(BatchEncoder.size(batch));
    BatchEncoder.encode(batch, out);
    return out.flip();
  }

  /** Decodes the batch, as recovery does. */
  @Benchmark
  public CommandBatch decode() throws MalformedBytesException {
    return BatchDecoder.decode(encoded.duplicate());
  }
}
