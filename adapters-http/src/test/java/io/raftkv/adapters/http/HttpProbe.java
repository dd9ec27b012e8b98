package io.raftkv.adapters.http;

import io.raftkv.adapters.http.call.Dispatcher;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.edge.SecurityHeaders;
import io.raftkv.adapters.http.options.EdgeOptions;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.adapters.http.socket.HttpListener;
import io.raftkv.adapters.http.socket.ParseErrorHandler;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.ClusterTokens;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.admission.MetricsAuth;
import io.raftkv.application.admission.SecurityGate;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.budget.ResponseLimits;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.syntax.RequestIds;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.testkit.time.RealTime;
import io.undertow.util.Methods;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** An endpoint whose only route, {@code GET /}, passes each call to the test. */
public final class HttpProbe implements AutoCloseable {
  private final HttpListener listener;

  public HttpProbe(Consumer<HttpCall> shown) throws IOException {
    HttpOptions options =
        new HttpOptions(
            "127.0.0.1",
            0,
            1024,
            1024,
            100,
            Duration.ofSeconds(10),
            Duration.ofSeconds(10),
            "1",
            false,
            MetricsAuth.WITH_TENANTS,
            new ClusterTokens(List.of()),
            new ClusterTokens(List.of()),
            EdgeOptions.PLAIN,
            null,
            0);
    Route route =
        Route.at("/")
            .on(
                Methods.GET,
                Rule.PUBLIC,
                "shows",
                call -> {
                  shown.accept(call);
                  call.empty(204);
                });
    RequestIds ids = new RequestIds(ThreadLocalRandom.current());
    SecurityHeaders headers = new SecurityHeaders(false);
    Dispatcher dispatcher =
        new Dispatcher(
            new Routes().add(route),
            new AdmissionControl(
                new UnusedAccess(),
                RateLimiter.NONE,
                RealTime.SCHEDULER,
                SecurityGate.OPEN,
                LocalOnly.OFF,
                Fairness.withDefaults(RealTime.SCHEDULER)),
            new ResponseBudget(
                new ResponseLimits(1 << 20, 1 << 19, 1 << 20, 1 << 20, 500_000),
                RealTime.SCHEDULER),
            new ByteBudget(4096, 3 * 4096, RealTime.SCHEDULER),
            options,
            ids,
            call -> {},
            headers);
    listener =
        HttpListener.open(
            options,
            dispatcher,
            dispatcher::handleBeyondLimit,
            new ParseErrorHandler(ids, (status, bytes, id, peer) -> {}, headers.lines()));
  }

  public RawHttp connect() throws IOException {
    return new RawHttp(listener.address(), null);
  }

  @Override
  public void close() {
    listener.stopAccepting();
    try {
      listener.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the listener stopped", e);
    }
  }

  /** Access control that must never be used, since the only route is public. */
  private static final class UnusedAccess implements AccessControl {
    @Override
    public boolean hasAccounts() {
      return false;
    }

    @Override
    public boolean isEnabled() {
      return true;
    }

    @Override
    public AuthReply authenticate(Credentials credentials, Origin origin) {
      throw new AssertionError(credentials);
    }

    @Override
    public AuthReply authenticateFresh(Credentials credentials, Origin origin) {
      throw new AssertionError(credentials);
    }

    @Override
    public AuthReply confirm(Caller caller, Action action) {
      throw new AssertionError(caller);
    }

    @Override
    public Decision permit(Caller caller, Action action, String object) {
      throw new AssertionError(caller);
    }

    @Override
    public KeyValueStore store(Caller caller) {
      throw new AssertionError(caller);
    }

    @Override
    public Watches watches(Caller caller) {
      throw new AssertionError(caller);
    }

    @Override
    public Locks locks(Caller caller) {
      throw new AssertionError("not used");
    }
  }
}
