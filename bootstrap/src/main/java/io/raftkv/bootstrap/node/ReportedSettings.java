package io.raftkv.bootstrap.node;

import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.bootstrap.access.SecretFingerprints;
import io.raftkv.bootstrap.config.BackupSettings;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.SharedSettings;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The settings that this node compares with the other members. Thread-safe. */
@Singleton
final class ReportedSettings {
  /** The uptime from which secrets other than those of tokens are hashed, which delays no start. */
  private static final Duration LATER = Duration.ofSeconds(30);

  private final Configuration configuration;
  private final AccessControl access;
  private final AtomicBoolean hasTokenHashes = new AtomicBoolean();
  private final AtomicBoolean hasOtherHashes = new AtomicBoolean();
  private volatile List<String> tokenFingerprints = List.of();
  private volatile Map<String, String> settings;

  @Inject
  ReportedSettings(Configuration configuration, AccessControl access) {
    this.configuration = configuration;
    this.access = access;
    settings = Map.copyOf(SharedSettings.of(configuration, _ -> ""));
  }

  /** Begins to hash the secrets when that is due. Does not block. */
  void update(@Nullable UUID clusterId, Duration uptime) {
    if (clusterId == null) {
      return;
    }
    List<String> secrets = configuration.value(Settings.JWT_SECRET);
    if (!secrets.isEmpty() && access.hasAccounts() && !hasTokenHashes.getAndSet(true)) {
      var _ =
          CompletableFuture.runAsync(
              () -> tokenFingerprints = SecretFingerprints.of(secrets, clusterId));
    }
    if (uptime.compareTo(LATER) >= 0 && !hasOtherHashes.getAndSet(true)) {
      UnaryOperator<String> hash =
          text -> SecretFingerprints.of(List.of(text), clusterId).getFirst();
      var _ =
          CompletableFuture.runAsync(
              () -> settings = Map.copyOf(SharedSettings.of(configuration, hash)));
    }
  }

  /** Returns the fingerprints of the secrets for tokens; none until they are known. */
  List<String> tokenFingerprints() {
    return tokenFingerprints;
  }

  Map<String, String> settings() {
    return settings;
  }

  /** Returns whether the member reports its settings, and has no continuous backup by them. */
  static boolean lacksContinuousBackup(Member member) {
    NodeCondition condition = member.condition();
    return condition != null
        && condition.settings() != null
        && !SharedSettings.isOn(BackupSettings.CONTINUOUS, condition.settings());
  }

  /**
   * Returns whether another voter has the continuous backup that this node's settings leave out.
   */
  boolean omitsBackupOf(List<Member> members) {
    return !configuration.isSet(BackupSettings.CONTINUOUS)
        && members.stream()
            .filter(Member::voter)
            .map(Member::condition)
            .anyMatch(
                other ->
                    other != null
                        && other.settings() != null
                        && SharedSettings.isOn(BackupSettings.CONTINUOUS, other.settings()));
  }
}
