package io.raftkv.simulation.cluster;

import io.raftkv.adapters.storage.codec.ChangeLogCodec;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.application.api.admin.BackupReply;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.snapshot.StateSink;
import io.raftkv.simulation.engine.Network;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.SimulatedProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A server's connection to any node of the other site, through that site's network and the real
 * codec.
 */
record SimulatedPeerSite(SimulatedProcess own, SimulatedCluster other) implements ChangeSource {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final ChangeCodec CODEC = new ChangeLogCodec();

  private record Download(
      long storeId, ChangePosition position, long completeMillis, InputStream contents)
      implements Backup {
    @Override
    public void load(StateSink sink) throws IOException {
      try {
        var _ = SnapshotReader.load(contents, sink);
      } catch (MalformedBytesException e) {
        throw new AssertionError("a backup cannot be read", e);
      }
    }

    @Override
    public void close() throws IOException {
      contents.close();
    }
  }

  private <R> R call(Function<Server, R> handler) throws IOException {
    if (!other.servers().isEmpty()) {
      Server server = own.simulator().random().pick(other.servers());
      if (other.network().call(own, server.process(), TIMEOUT, () -> server.run(handler)).join()
          instanceof Network.Response.Received<R>(R value)) {
        return value;
      }
    }
    throw new IOException("the other site does not respond");
  }

  @Override
  public Backup base(long storeId) throws IOException {
    return call(this::backup).orElseThrow(() -> new IOException("the other site gives no backup"));
  }

  private Optional<Backup> backup(Server server) {
    long id = server.changeLog().storeId();
    long millis = own.simulator().millis();
    return id != 0
            && server
                    .snapshots()
                    .backup(server.process()::start, ReadConsistency.LINEARIZABLE)
                    .join()
                instanceof BackupReply.Opened opened
            && opened.position() != null
        ? Optional.of(new Download(id, opened.position(), millis, opened.contents()))
        : Optional.empty();
  }

  @Override
  public ChangeLog.Reply read(long storeId, ChangePosition after) throws IOException {
    ChangeLog.Reply reply = call(server -> server.changeLog().read(storeId, after));
    own.simulator().countIf(reply instanceof ChangeLog.Reply.Gap, RareEvent.STANDBY_FELL_BEHIND);
    try {
      return reply instanceof ChangeLog.Reply.Read(ChangeBatch batch)
          ? new ChangeLog.Reply.Read(CODEC.decodeBatch(ByteBuffer.wrap(CODEC.encode(batch))))
          : reply;
    } catch (MalformedBytesException e) {
      throw new AssertionError("a batch of changes cannot be read", e);
    }
  }

  @Override
  public Demotion demote(long storeId, long successor) throws IOException {
    return switch (call(server -> server.standby().demote(storeId, successor))) {
      case Standby.Reply.Done _ -> Demotion.DONE;
      case Standby.Reply.Rejected _ -> Demotion.REJECTED;
      case Standby.Reply.Failed(String why) -> throw new IOException(why);
    };
  }

  @Override
  public @Nullable SiteReport report(long ownId) throws IOException {
    return other.servers().isEmpty()
        ? null
        : call(server -> Optional.ofNullable(server.standby().report()))
            .orElseThrow(() -> new IOException("the other site has no quorum"));
  }

  @Override
  public boolean admitsAnybody(long storeId) {
    return !other.settings().hasUsers();
  }
}
