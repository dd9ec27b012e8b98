package io.raftkv.adapters.raft.replica;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.metrics.RaftLogMetricsBase;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * A registry for Ratis's metrics, which Ratis finds as a service. It passes the disk operations of
 * each log on to the node. Nobody reads the other measurements, so they are dropped at the cost of
 * a call. Thread-safe.
 */
public final class RatisMeasurements extends MetricRegistries {
  /**
   * The end of the names of the timers for the log's disk operations. There is one for each kind of
   * operation.
   */
  private static final String TASK =
      SegmentedRaftLogMetrics.RAFT_LOG_TASK_EXECUTION_TIME.replace("%s", "");

  /** The timer of the operation that cuts off entries. */
  private static final String TRUNCATION = "truncatelog" + TASK;

  private final Map<MetricRegistryInfo, RatisMetricRegistry> registries = new ConcurrentHashMap<>();

  public RatisMeasurements() {}

  /** Sends the disk operations of this member's log to the observer from now on. */
  static void observeSyncs(RaftGroupMemberId member, LogObserver observer) {
    // This returns the registry that the log has already, or will find later.
    if (RaftLogMetricsBase.createRegistry(member) instanceof Measurements measurements) {
      measurements.observer = observer;
    } else {
      throw new IllegalStateException("Ratis has measurements that are not ours");
    }
  }

  /** The measurements of one part of Ratis. Only a log has the timers that matter here. */
  private static final class Measurements implements RatisMetricRegistry {
    private final MetricRegistryInfo info;
    private volatile @Nullable LogObserver observer;

    Measurements(MetricRegistryInfo info) {
      this.info = info;
    }

    @Override
    public Timekeeper timer(String name) {
      if (name.equals(SegmentedRaftLogMetrics.RAFT_LOG_SYNC_TIME)) {
        return this::sync;
      }
      if (name.equals(TRUNCATION)) {
        return this::truncation;
      }
      return name.endsWith(TASK) ? this::task : Untimed.TIMER;
    }

    /**
     * Times one disk operation: a write with its allocation and its sync, or the start, end or
     * removal of a segment.
     */
    private Timekeeper.Context task() {
      LogObserver current = observer;
      if (current == null) {
        return Untimed.CONTEXT;
      }
      current.writing();
      return () -> {
        current.written();
        return 0;
      };
    }

    /** Times an operation that makes the log shorter. */
    private Timekeeper.Context truncation() {
      LogObserver current = observer;
      if (current != null) {
        current.truncating();
      }
      return task();
    }

    /** Times the sync of all gathered writes, which is part of the last of these writes. */
    private Timekeeper.Context sync() {
      LogObserver current = observer;
      if (current == null) {
        return Untimed.CONTEXT;
      }
      long began = System.nanoTime();
      return () -> {
        long nanos = System.nanoTime() - began;
        current.synced(nanos);
        return nanos;
      };
    }

    @Override
    public LongCounter counter(String name) {
      return Uncounted.COUNTER;
    }

    @Override
    public boolean remove(String name) {
      return false;
    }

    @Override
    public <T> void gauge(String name, Supplier<Supplier<T>> gauge) {}

    @Override
    public MetricRegistryInfo getMetricRegistryInfo() {
      return info;
    }
  }

  /** A timer that measures nothing. */
  private static final class Untimed {
    static final Timekeeper.Context CONTEXT = () -> 0;
    static final Timekeeper TIMER = () -> CONTEXT;
  }

  /** A counter that counts nothing. */
  private static final class Uncounted implements LongCounter {
    static final LongCounter COUNTER = new Uncounted();

    @Override
    public void inc(long n) {}

    @Override
    public void dec(long n) {}

    @Override
    public long getCount() {
      return 0;
    }
  }

  @Override
  public RatisMetricRegistry create(MetricRegistryInfo info) {
    return registries.computeIfAbsent(info, Measurements::new);
  }

  @Override
  public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
    return Optional.ofNullable(registries.get(info));
  }

  @Override
  public boolean remove(MetricRegistryInfo info) {
    return registries.remove(info) != null;
  }

  @Override
  public void clear() {
    registries.clear();
  }

  @Override
  public Set<MetricRegistryInfo> getMetricRegistryInfos() {
    return Set.copyOf(registries.keySet());
  }

  @Override
  public Collection<RatisMetricRegistry> getMetricRegistries() {
    return List.copyOf(registries.values());
  }

  @Override
  public void addReporterRegistration(
      Consumer<RatisMetricRegistry> begins, Consumer<RatisMetricRegistry> ends) {}

  @Override
  public void enableJmxReporter() {}

  @Override
  public void enableConsoleReporter(TimeDuration period) {}
}
