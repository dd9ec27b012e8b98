package io.raftkv.bootstrap.wiring;

import dagger.Binds;
import dagger.Module;
import dagger.Provides;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.http.options.EdgeOptions;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.fairness.FairnessOptions;
import io.raftkv.application.load.LoadAccount;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.routing.ShardSpan;
import io.raftkv.bootstrap.access.BucketRateLimiter;
import io.raftkv.bootstrap.audit.AuditTrail;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.metrics.AdmissionMeters;
import io.raftkv.bootstrap.node.GroupFactory;
import jakarta.inject.Singleton;
import java.time.InstantSource;

/** The wiring at the edge of the server: trusted proxies, CORS, rate limits, the audit log. */
@Module
interface EdgeModule {
  @Provides
  static EdgeOptions edge(Configuration configuration) {
    return new EdgeOptions(
        configuration.value(Settings.TRUSTED_PROXIES),
        configuration.value(Settings.CORS_ORIGINS),
        configuration.value(Settings.STRICT_TRANSPORT),
        configuration.value(Settings.UI_ENABLED));
  }

  @Binds
  AuditLog auditLog(AuditTrail trail);

  @Provides
  @Singleton
  static AuditTrail auditTrail(Configuration configuration, InstantSource clock) {
    return new AuditTrail(configuration.value(Settings.AUDIT_FILE), clock);
  }

  @Provides
  @Singleton
  static RateLimiter rateLimiter(Configuration configuration) {
    return configuration.value(Settings.ENABLE_RATE_LIMIT)
        ? new BucketRateLimiter(configuration.value(Settings.RATE_LIMIT))
        : RateLimiter.NONE;
  }

  @Provides
  @Singleton
  static Fairness fairness(
      Configuration configuration,
      HeapBudget heap,
      ReplicaHost groups,
      GroupFactory factory,
      LoadAccount account,
      MeterRegistry registry) {
    Fairness fairness =
        new Fairness(
            FairnessOptions.of(
                Runtime.getRuntime().availableProcessors(),
                heap.waitingBytes(),
                configuration.value(Settings.WRITE_TIMEOUT).dividedBy(2)),
            range -> ShardSpan.estimateKeys(range, groups),
            factory::isBusy,
            groups.environment().scheduler(),
            account);
    AdmissionMeters.bind(registry, fairness, factory::isBusy);
    return fairness;
  }
}
