package io.raftkv.bootstrap.wiring;

import dagger.Module;
import dagger.Provides;
import io.raftkv.adapters.backup.BackupLocation;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.ChangeLogCodec;
import io.raftkv.application.backup.RetentionPolicy;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.application.standby.SiteCheck;
import io.raftkv.bootstrap.backup.ArchiveSources;
import io.raftkv.bootstrap.backup.BackupLogger;
import io.raftkv.bootstrap.backup.VerifiedFormat;
import io.raftkv.bootstrap.config.BackupSettings;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EncryptionSettings;
import io.raftkv.bootstrap.config.StandbySettings;
import io.raftkv.bootstrap.core.BackupPorts;
import io.raftkv.bootstrap.metrics.BackupMeters;
import io.raftkv.bootstrap.node.Adapters;
import io.raftkv.bootstrap.problem.IoReason;
import io.raftkv.bootstrap.standby.ArchiveWithPeer;
import io.raftkv.bootstrap.standby.HttpChangeSource;
import io.raftkv.bootstrap.standby.PeerSite;
import io.raftkv.bootstrap.tls.StandbyTls;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The adapters for places outside the cluster: the store of its backups, and the other site. */
@Module
interface SitesModule {
  Duration PEER_SILENCE = Duration.ofSeconds(5);

  @Provides
  static ChangeCodec codec() {
    return new ChangeLogCodec();
  }

  /** Provides the ports of backups; empty if the node takes none. */
  @Provides
  @Singleton
  static Optional<BackupPorts> backups(
      Configuration configuration,
      DataKeys keys,
      Adapters adapters,
      Optional<BackupMeters> meters) {
    Optional<BackupLocation> to = configuration.value(BackupSettings.TO);
    if (to.isEmpty()) {
      return Optional.empty();
    }
    BackupStore store =
        adapters.of(BackupStore.class, to.get().open(BackupSettings.access(configuration)));
    var format = new VerifiedFormat(configuration.value(BackupSettings.RECIPIENTS), keys);
    return Optional.of(
        new BackupPorts(
            store,
            format,
            format,
            new RetentionPolicy(
                Math.toIntExact(configuration.value(BackupSettings.KEEP)),
                Math.toIntExact(configuration.value(BackupSettings.KEEP_DAYS))),
            configuration.value(BackupSettings.EVERY),
            Optional.of(configuration.value(BackupSettings.CONTINUOUS_WINDOW))
                .filter(_ -> configuration.value(BackupSettings.CONTINUOUS)),
            new BackupLogger(store.describe(), meters.orElseThrow()),
            IoReason::of));
  }

  @Provides
  @Singleton
  static Optional<ChangeSource> otherSite(Configuration configuration) {
    ChangeSource source = peer(configuration);
    Optional<BackupLocation> from = configuration.value(StandbySettings.FROM);
    if (from.isPresent()) {
      ChangeSource archive =
          ArchiveSources.open(
              from.get(),
              StandbySettings.access(configuration),
              StandbySettings.identities(configuration),
              EncryptionSettings.masterKeys(configuration, System.getenv()),
              EncryptionSettings.isPlainByDefault(configuration));
      source = source == null ? archive : new ArchiveWithPeer(archive, source);
    }
    return Optional.ofNullable(source);
  }

  @Provides
  static SiteCheck.WhenEmpty whenEmpty(Configuration configuration) {
    return configuration.value(StandbySettings.FOLLOW_WHEN_EMPTY)
        ? SiteCheck.WhenEmpty.FOLLOW
        : SiteCheck.WhenEmpty.ASK;
  }

  private static @Nullable ChangeSource peer(Configuration configuration) {
    List<String> urls = configuration.value(StandbySettings.PEER);
    if (urls.isEmpty()) {
      return null;
    }
    return new HttpChangeSource(
        new PeerSite(
            urls,
            Map.of(
                "X-API-Key",
                configuration.value(StandbySettings.API_KEY),
                "X-Standby-Token",
                configuration.value(StandbySettings.TOKEN).stream().findFirst().orElse("")),
            () -> StandbyTls.sockets(configuration)),
        PEER_SILENCE,
        EncryptionSettings.isPlainByDefault(configuration));
  }
}
