package io.raftkv.bootstrap.wiring;

import dagger.Binds;
import dagger.Module;
import dagger.Provides;
import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.admission.SecurityGate;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.port.auth.AttemptLimiter;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.port.auth.Passwords;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.port.auth.Tokens;
import io.raftkv.bootstrap.access.AttemptBuckets;
import io.raftkv.bootstrap.access.AuthStateTokens;
import io.raftkv.bootstrap.access.BucketRateLimiter;
import io.raftkv.bootstrap.access.ExternalTokens;
import io.raftkv.bootstrap.access.JwtTokens;
import io.raftkv.bootstrap.audit.AuditTrail;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.SecuritySettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TokenSecrets;
import io.raftkv.bootstrap.config.TransitionSettings;
import io.raftkv.bootstrap.core.AccessOptions;
import io.raftkv.bootstrap.node.LazyPasswordHasher;
import io.raftkv.bootstrap.node.MemberSecurity;
import io.raftkv.bootstrap.node.SecurityGuard;
import io.raftkv.bootstrap.tls.NodeCertificates;
import io.raftkv.bootstrap.tls.NodeTls;
import io.raftkv.trust.TlsException;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The adapters and settings of access control: tokens, passwords, rate limits, the audit log. */
@Module
interface SecurityModule {
  @Provides
  static AccessOptions options(
      Configuration configuration, SecurityGuard guard, Optional<Credentials.ApiKey> soleKey) {
    return new AccessOptions(
        SecuritySettings.hasAuth(configuration),
        guard::requiresCredentials,
        TransitionSettings.allowsAnonymous(configuration),
        soleKey,
        new AdminBootstrap.Secrets(
            given(configuration.value(Settings.ADMIN_PASSWORD)),
            given(configuration.value(Settings.ADMIN_KEY)),
            configuration.value(Settings.RESET_ADMIN)),
        configuration.value(Settings.TOKEN_EXPIRY));
  }

  private static @Nullable String given(String text) {
    return text.isEmpty() ? null : text;
  }

  /** Provides the tokens of the configured secrets, or else of the secret in the auth state. */
  @Provides
  @Singleton
  static Tokens tokens(Configuration configuration, ClusterState cluster, InstantSource clock) {
    List<String> secrets = configuration.value(Settings.JWT_SECRET);
    Duration life = configuration.value(Settings.TOKEN_EXPIRY);
    Tokens own =
        secrets.isEmpty()
            ? new AuthStateTokens(cluster::auth, life, clock)
            : new JwtTokens(
                secrets,
                TokenSecrets.guessable(configuration),
                id -> cluster.auth().user(id),
                life,
                clock);
    Path file = configuration.value(EtcdSettings.TOKEN_KEY_FILE).orElse(null);
    if (file == null) {
      return own;
    }
    String method = configuration.value(EtcdSettings.TOKEN_ALGORITHM);
    try {
      return new ExternalTokens(
          own, Files.readString(file, StandardCharsets.ISO_8859_1), method, clock);
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsException(
          EtcdSettings.TOKEN_KEY_FILE.name(),
          file.toString(),
          e instanceof IOException
              ? "it is missing or cannot be read"
              : "no key for " + method + ": " + e.getMessage());
    }
  }

  @Binds
  Passwords passwords(LazyPasswordHasher hasher);

  @Binds
  SecurityGate gate(MemberSecurity members);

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
  static AttemptLimiter attempts() {
    return new AttemptBuckets(System::nanoTime);
  }

  @Provides
  @Singleton
  static NodeCertificates certificates(Configuration configuration, InstantSource clock) {
    return NodeCertificates.of(configuration, clock);
  }

  /** Provides the TLS for clients; empty if it is disabled. */
  @Provides
  static Optional<NodeTls> tls(NodeCertificates certificates) {
    return certificates.clients();
  }
}
