package io.raftkv.adapters.grpc.etcd.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.admin.StoreStatistics;
import org.junit.jupiter.api.Test;

final class EtcdMetricsTest {
  private static StoreStatistics store(long bytes, long heapBytes) {
    return new StoreStatistics(
        0,
        0,
        0,
        0,
        bytes,
        10_000,
        0,
        0,
        "",
        new StoreStatistics.Cache(0, 0, 0, 0),
        new StoreStatistics.Heap(heapBytes, 100));
  }

  @Test
  void theQuotaIsTheLimitThatTheStoreReachesFirst() {
    assertEquals(100, EtcdMetrics.quotaBytes(store(0, 0), false));
    assertEquals(100, EtcdMetrics.quotaBytes(store(96, 96), false));
    assertEquals(2_000, EtcdMetrics.quotaBytes(store(1_000, 50), false));
    assertEquals(10_000, EtcdMetrics.quotaBytes(store(1_000, 1), false));
    assertEquals(1_000, EtcdMetrics.quotaBytes(store(1_000, 1), true));
  }
}
