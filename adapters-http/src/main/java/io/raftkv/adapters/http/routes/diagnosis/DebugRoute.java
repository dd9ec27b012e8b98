package io.raftkv.adapters.http.routes.diagnosis;

import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.admin.DebugArchives;
import io.undertow.util.Headers;
import io.undertow.util.Methods;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The route that sends the archive for a bug report. Only one archive is in memory at a time. */
public final class DebugRoute {
  private static final int SECONDS_DEFAULT = 5;

  private final DebugArchives archives;
  private final AtomicBoolean busy = new AtomicBoolean();

  public DebugRoute(UseCases useCases) {
    this.archives = useCases.debugArchives();
  }

  public void addTo(Routes routes) {
    // A POST, so that no link or foreign page starts a recording.
    routes.add(
        Route.at("/admin/debug")
            .vital()
            .longLived()
            .on(
                Methods.POST,
                Rule.DEBUG,
                "download an archive for a bug report",
                call -> call.body(_ -> send(call)),
                "seconds"));
  }

  private void send(HttpCall call) {
    int seconds = seconds(call.query().get("seconds"));
    if (!busy.compareAndSet(false, true)) {
      throw new RequestException(
          409, "debug_under_way", "this node is making another archive; retry when that has ended");
    }
    // Composed, so that an exception frees the route, too.
    CompletableFuture<ByteBuffer> archive =
        CompletableFuture.completedFuture(seconds).thenCompose(archives::create);
    call.whenEnded(
        () -> {
          var _ = archive.whenComplete((_, _) -> busy.set(false));
        });
    call.await(
        archive,
        zip -> {
          call.header(Headers.CONTENT_DISPOSITION, "attachment; filename=\"raftkv-debug.zip\"");
          call.send(200, HttpCall.BYTES, zip);
        });
  }

  private static int seconds(@Nullable String text) {
    if (text == null) {
      return SECONDS_DEFAULT;
    }
    if (!text.matches("[0-9]{1,2}") || Integer.parseInt(text) > DebugArchives.SECONDS_MAX) {
      throw RequestException.badRequest(
          "invalid_query", "seconds is a whole number from 0 to " + DebugArchives.SECONDS_MAX);
    }
    return Integer.parseInt(text);
  }
}
