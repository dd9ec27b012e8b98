package io.raftkv.bootstrap.wiring;

import dagger.Binds;
import dagger.Module;
import dagger.Provides;
import io.raftkv.adapters.http.options.EdgeOptions;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.bootstrap.access.BucketRateLimiter;
import io.raftkv.bootstrap.audit.AuditTrail;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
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
}
