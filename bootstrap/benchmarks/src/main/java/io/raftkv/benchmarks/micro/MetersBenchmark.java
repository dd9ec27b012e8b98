package io.raftkv.benchmarks.micro;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.benchmarks.store.Dataset;
import io.raftkv.benchmarks.store.StandaloneStore;
import io.raftkv.benchmarks.store.WorkFolder;
import io.raftkv.bootstrap.metrics.GrpcMeters;
import io.raftkv.bootstrap.metrics.HttpMeters;
import io.raftkv.bootstrap.metrics.MeteredStore;
import io.raftkv.bootstrap.metrics.MetricsRegistry;
import io.raftkv.domain.key.Key;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;

/** Measures what it costs to count and time a request, with the same calls as in the server. */
@State(Scope.Benchmark)
@Threads(1)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@SuppressWarnings("NullAway.Init") // JMH calls the setup first
public class MetersBenchmark {
  private static final long NANOS = 123_456;

  private WorkFolder folder;
  private StandaloneStore opened;
  private KeyValueStore metered;
  private HttpMeters http;
  private GrpcMeters grpc;
  private Key key;

  /** Creates the meters as a server does, and a store without keys. */
  @Setup(Level.Trial)
  public void make() throws IOException {
    PrometheusMeterRegistry registry = MetricsRegistry.registry();
    http = new HttpMeters(registry);
    grpc = new GrpcMeters(registry);
    folder = WorkFolder.create("meters");
    opened =
        StandaloneStore.open(
            folder.path(), new StandaloneStore.Options(false, true, true), WalObserver.NONE);
    metered = new MeteredStore(opened.store(), registry);
    key = Dataset.key(0);
  }

  @TearDown(Level.Trial)
  public void close() throws IOException {
    opened.close();
    folder.close();
  }

  /** Records one HTTP request. */
  @Benchmark
  public void httpRequest() {
    http.request("GET", "/keys/{key}", 200, NANOS, 0, 100);
  }

  /** Records one gRPC call. */
  @Benchmark
  public void grpcCall() {
    grpc.call("/raftkv.v1.KV/Get", "OK", NANOS);
  }

  /** Reads an absent key through the metered store. */
  @Benchmark
  public CompletableFuture<ReadReply> meteredGet() {
    return metered.get(key, ReadConsistency.LINEARIZABLE);
  }

  /** Reads an absent key without meters. */
  @Benchmark
  public CompletableFuture<ReadReply> plainGet() {
    return opened.store().get(key, ReadConsistency.LINEARIZABLE);
  }
}
