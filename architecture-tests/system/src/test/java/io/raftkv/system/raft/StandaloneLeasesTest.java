package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.adapters.storage.wal.WalOptions;
import io.raftkv.adapters.storage.wal.WriteAheadLog;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.standalone.StandaloneCluster;
import io.raftkv.application.standalone.StandaloneReplication;
import io.raftkv.bootstrap.metrics.MeteredStore;
import io.raftkv.domain.key.KeyRanges;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leases on a server without peers. */
final class StandaloneLeasesTest extends LeasesContract {
  @TempDir private Path folder;
  private LeasedGroup group = group();

  private LeasedGroup group() {
    return new LeasedGroup(
        state ->
            new StandaloneReplication(
                new WriteAheadLog(
                    folder,
                    DataKeys.none(),
                    GroupValues.off(),
                    new WalOptions(1 << 20, true, 1_000_000, true, 0),
                    WalObserver.NONE),
                new StandaloneCluster(
                    "n1", "test", state::view, () -> null, () -> null, System::nanoTime),
                InstantSource.system()));
  }

  @BeforeEach
  void begin() throws IOException {
    group = group(); // the folder is known only now
    group.start();
  }

  @AfterEach
  void end() throws IOException {
    group.close();
  }

  @Override
  KeyValueStore store() {
    return group.store();
  }

  @Test
  void callsAndLeasesAreCounted() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    group.measure(registry);
    Leases leases = new MeteredStore(store(), registry).leases().within(KeyRanges.ALL);
    done(leases.grant(LONG, 7));
    assertInstanceOf(LeaseReply.Failed.class, leases.grant(LONG, 7).join());
    done(leases.grant(SHORT, 8));
    done(leases.renew(7));
    done(leases.show(7, 1));
    done(leases.list(0, 1));
    TestNodes.await(
        "the lease that nobody renews ends",
        () -> registry.get("raftkv_leases_expired").functionCounter().count() == 1);
    assertEquals(1, registry.get("raftkv_leases").gauge().value());
    done(leases.revoke(7));
    assertInstanceOf(LeaseReply.Failed.class, leases.renew(7).join());
    assertEquals(0, registry.get("raftkv_leases").gauge().value());
    assertCount(2, registry, "lease_grant", "success");
    assertCount(1, registry, "lease_grant", "conflict");
    assertCount(1, registry, "lease_renew", "success");
    assertCount(1, registry, "lease_renew", "not_found");
    assertCount(1, registry, "lease_get", "success");
    assertCount(1, registry, "lease_list", "success");
    assertCount(1, registry, "lease_revoke", "success");
  }

  private static void assertCount(
      int count, MeterRegistry registry, String operation, String status) {
    String[] tags = {"operation", operation, "status", status};
    assertEquals(
        count, registry.get("kvstore_storage_operations").tags(tags).counter().count(), operation);
  }

  @Test
  void leasesSurviveARestart() throws IOException {
    long kept = grant(LONG);
    long left = grant(SHORT);
    put("kept", kept);
    put("left", left);
    end();
    begin();
    TestNodes.await("the lease that nobody renews ends", () -> !exists("left"));
    done(store().leases().renew(kept));
    done(store().leases().revoke(kept));
  }
}
