package io.raftkv.adapters.http.routes.admin;

import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.StreamedBody;
import io.raftkv.application.admission.StandbyFeed;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.admin.BackupReply;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.changelog.ChangeFrame;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.standby.StandbyState;
import io.undertow.util.Methods;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.xnio.IoUtils;

/** Routes from which a standby cluster reads this store: a backup, and the changes after it. */
public final class StandbyFeedRoutes {
  private static final int POSITION_BYTES_MAX = 1 << 20;
  private static final long AUDIT_PERIOD_MILLIS = 3_600_000;

  private final UseCases useCases;
  private final StandbyFeed feed;
  private final Semaphore bases = new Semaphore(2);
  private final Semaphore batches = new Semaphore(4); // each holds a worker, then its bytes
  private final Set<String> audited = new HashSet<>(); // guarded by this
  private long auditPeriod; // guarded by this

  public StandbyFeedRoutes(UseCases useCases) {
    this.useCases = useCases;
    this.feed = useCases.standbyFeed();
  }

  public void addTo(Routes routes) {
    routes
        .add(
            Route.at("/admin/standby/base")
                .forOtherSite()
                .longLived()
                .on(
                    Methods.GET,
                    Rule.COPY_STATE,
                    "download the backup from which a standby starts",
                    call -> call.body(_ -> base(call))))
        .add(
            Route.at("/admin/standby/changes")
                .forOtherSite()
                .longLived()
                .on(
                    Methods.POST,
                    Rule.READ_CHANGES,
                    "read the changes after a standby's position",
                    call -> call.body(POSITION_BYTES_MAX, position -> changes(call, position)),
                    "store"));
  }

  private static void acquire(HttpCall call, Semaphore limit) {
    if (!limit.tryAcquire()) {
      throw RequestException.unavailable("overloaded", "too many standbys read from this node");
    }
    call.whenEnded(limit::release);
  }

  private void base(HttpCall call) {
    StandbyState state = useCases.standby().status().state();
    long completeMillis =
        state != null && state.isStandby()
            ? state.completeMillis()
            : feed.clockMillis().getAsLong();
    acquire(call, bases);
    call.await(
        CompletableFuture.supplyAsync(feed.changes()::storeId, call.worker()),
        store -> {
          if (store == Command.NO_STORE_ID) {
            throw unavailable("the store has no identity yet, and cannot write one to its log");
          }
          call.await(
              useCases.snapshots().backup(call.worker(), ReadConsistency.LINEARIZABLE),
              reply -> {
                switch (reply) {
                  case BackupReply.Opened backup -> sendBase(call, backup, store, completeMillis);
                  case BackupReply.Refused(var why) -> call.refuse(why);
                  case BackupReply.Failed(String why) -> call.fail(unavailable(why));
                }
              });
        });
  }

  /** Sends an empty batch with the backup's store, position and time, and then the backup. */
  private void sendBase(HttpCall call, BackupReply.Opened backup, long store, long completeMillis) {
    ChangePosition position = backup.position();
    if (position == null) {
      call.worker().execute(() -> IoUtils.safeClose(backup.contents()));
      throw unavailable("a shard cannot confirm its state now; retry");
    }
    byte[] head =
        feed.codec()
            .encode(
                new ChangeBatch(
                    store, position, position, completeMillis, ChangeBatch.End.PARTIAL, List.of()));
    StreamedBody.send(
        call,
        200,
        HttpCall.BYTES,
        ChangeFrame.HEAD_BYTES + head.length + backup.snapshot().bytes(),
        new SequenceInputStream(ChangeFrame.of(head), backup.contents()));
  }

  private void changes(HttpCall call, byte[] position) {
    long store = StandbyRoutes.storeId(call, "store");
    if (store == Command.NO_STORE_ID) {
      throw RequestException.badRequest(
          "invalid_query", "store is missing: the identity of this store");
    }
    acquire(call, batches);
    audit(call.admission().caller());
    call.onWorker(
        () -> {
          switch (feed.changes().read(store, decode(position))) {
            case ChangeLog.Reply.Read(ChangeBatch batch) -> {
              byte[] bytes = feed.codec().encode(batch);
              call.reservation().force(bytes.length);
              StreamedBody.send(
                  call,
                  200,
                  HttpCall.BYTES,
                  (long) ChangeFrame.HEAD_BYTES + bytes.length,
                  ChangeFrame.of(bytes));
            }
            case ChangeLog.Reply.Gap(String why) ->
                call.fail(new RequestException(410, "changes_lost", why));
            case ChangeLog.Reply.Unavailable(String why) -> call.fail(unavailable(why));
          }
        });
  }

  private ChangePosition decode(byte[] position) {
    try {
      return feed.codec().decodePosition(ByteBuffer.wrap(position));
    } catch (MalformedBytesException e) {
      throw RequestException.badRequest("invalid_position", String.valueOf(e.getMessage()));
    }
  }

  /** Records each reader in the audit log once an hour, instead of with each poll. */
  private synchronized void audit(Caller caller) {
    long period = feed.clockMillis().getAsLong() / AUDIT_PERIOD_MILLIS;
    if (period != auditPeriod) {
      auditPeriod = period;
      audited.clear();
    }
    if (audited.add(caller instanceof Caller.Known known ? known.principal().name() : "")) {
      var _ =
          useCases
              .admissionControl()
              .unlimited()
              .admit(caller, Action.COPY_STATE, "POST /admin/standby/changes");
    }
  }

  private static RequestException unavailable(String why) {
    return RequestException.unavailable("changes_unavailable", why);
  }
}
