package io.raftkv.bootstrap.standby;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.storage.codec.ChangeLogCodec;
import io.raftkv.adapters.storage.offline.inspect.SnapshotContents;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.application.port.changelog.ChangeFrame;
import io.raftkv.bootstrap.config.EncryptionSettings;
import io.raftkv.bootstrap.http.MemberSettingsQuery;
import io.raftkv.bootstrap.http.NodeResponse;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.snapshot.StateSink;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The cluster of the other site, through its routes below {@code /admin/standby}. */
public final class HttpChangeSource implements ChangeSource {
  /** A node is silent while it writes its backup. */
  private static final Duration BASE_SILENCE = Duration.ofMinutes(5);

  /** The time after which a plain primary is asked again, since it may have got a master key. */
  private static final Duration PLAIN_FOR = Duration.ofSeconds(10);

  private static final Duration REPORT_PAUSE = Duration.ofMillis(100);

  private static final HexFormat HEX = HexFormat.of();

  private final ChangeCodec codec = new ChangeLogCodec();
  private final PeerSite site;
  private final PeerSite anonymous;
  private final Duration silence;

  private final boolean needsPlainPrimary;
  private volatile long plainUntilNanos = System.nanoTime();

  /**
   * Creates the source.
   *
   * @param silence the time after which a silent node is left for the next one
   * @param needsPlainPrimary whether this node refuses the data of a site that encrypts its files
   */
  public HttpChangeSource(PeerSite site, Duration silence, boolean needsPlainPrimary) {
    this.needsPlainPrimary = needsPlainPrimary;
    this.site = site;
    this.anonymous = site.withoutCredentials();
    this.silence = silence;
  }

  private record Download(
      long storeId, ChangePosition position, long completeMillis, InputStream backup)
      implements Backup {
    @Override
    public void load(StateSink sink) throws IOException {
      try {
        SnapshotContents.load(backup, sink);
      } catch (MalformedBytesException e) {
        throw new IOException(
            "the primary's backup is incomplete or damaged: " + e.getMessage(), e);
      }
    }

    @Override
    public void close() throws IOException {
      backup.close();
    }
  }

  @Override
  public Backup base(long storeId) throws IOException {
    checkEncryption();
    return site.call(
        "/admin/standby/base",
        null,
        BASE_SILENCE,
        response -> {
          ChangeBatch head = batch(response.body());
          return new Download(head.storeId(), head.to(), head.completeMillis(), response.body());
        });
  }

  private void checkEncryption() throws IOException {
    if (!needsPlainPrimary || System.nanoTime() - plainUntilNanos < 0) {
      return;
    }
    if (reportedSettings().stream()
        .anyMatch(
            settings -> !settings.getOrDefault(EncryptionSettings.KEY.name(), "").isEmpty())) {
      throw new IOException(
          "the other site encrypts its files, but " + EncryptionSettings.PLAIN_STANDBY);
    }
    plainUntilNanos = System.nanoTime() + PLAIN_FOR.toNanos();
  }

  /** Returns the settings of at least one member. A site that has just started reports none yet. */
  private Collection<Map<String, String>> reportedSettings() throws IOException {
    long began = System.nanoTime();
    while (true) {
      var members = site.call("/cluster/nodes", null, silence, MemberSettingsQuery::read);
      if (!members.isEmpty()) {
        return members.values();
      }
      if (System.nanoTime() - began > silence.toNanos() || Thread.currentThread().isInterrupted()) {
        throw new IOException("the other site has not yet reported whether it encrypts its files");
      }
      LockSupport.parkNanos(REPORT_PAUSE.toNanos());
    }
  }

  @Override
  public ChangeLog.Reply read(long storeId, ChangePosition after) throws IOException {
    checkEncryption();
    try {
      return site.call(
          "/admin/standby/changes?store=" + HEX.toHexDigits(storeId),
          codec.encode(after),
          silence,
          response -> {
            try (InputStream body = response.body()) {
              return new ChangeLog.Reply.Read(batch(body));
            }
          });
    } catch (IOException e) {
      String gap = PeerSite.refusal(e, "changes_lost");
      if (gap == null) {
        throw e;
      }
      return new ChangeLog.Reply.Gap(gap);
    }
  }

  private ChangeBatch batch(InputStream body) throws IOException {
    try {
      return codec.decodeBatch(ChangeFrame.read(body));
    } catch (MalformedBytesException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public Demotion demote(long storeId, long successor) throws IOException {
    try {
      return site.call(
          "/admin/standby/demote?store=%016x&successor=%016x".formatted(storeId, successor),
          new byte[0],
          silence,
          response -> {
            // A proxy's page for outages may have the status 200, too.
            if (!response.fields("role").path("role").asText().equals("demoted")) {
              throw new IOException("the response does not confirm the demotion");
            }
            return Demotion.DONE;
          });
    } catch (IOException e) {
      if (PeerSite.refusal(e, "role_rejected") == null) {
        throw e;
      }
      return Demotion.REJECTED;
    }
  }

  @Override
  public boolean admitsAnybody(long storeId) throws IOException {
    try {
      return anonymous
          .call(
              "/admin/standby",
              null,
              silence,
              response -> response.fields("store").path("store").asText())
          .equals(HEX.toHexDigits(storeId));
    } catch (IOException e) {
      if (PeerSite.refusal(e, PeerSite.DENIED) == null) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public @Nullable SiteReport report(long ownId) throws IOException {
    try {
      return site.call("/admin/standby/report", null, silence, HttpChangeSource::parseReport);
    } catch (IOException e) {
      if (!PeerSite.isAbsent(e)) {
        throw e;
      }
      return null;
    }
  }

  private static SiteReport parseReport(NodeResponse response) throws IOException {
    JsonNode json =
        response.fields(
            "store", "writes", "peer", "revision", "has_shards", "followed_revision", "lag_ms");
    try {
      return new SiteReport(
          HexFormat.fromHexDigitsToLong(field(json, "store")),
          SiteReport.Writes.valueOf(field(json, "writes")),
          HexFormat.fromHexDigitsToLong(field(json, "peer")),
          Long.parseLong(field(json, "revision")),
          Boolean.parseBoolean(field(json, "has_shards")),
          Long.parseLong(field(json, "followed_revision")),
          json.path("lag_ms").asLong(SiteReport.NO_LAG),
          0);
    } catch (IllegalArgumentException e) {
      throw new IOException("the response is no report of a site", e);
    }
  }

  private static String field(JsonNode json, String name) {
    String text = json.path(name).asText("");
    if (text.isEmpty()) {
      throw new IllegalArgumentException(name + " is missing");
    }
    return text;
  }
}
