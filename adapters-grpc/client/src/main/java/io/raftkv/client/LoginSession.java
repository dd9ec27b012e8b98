package io.raftkv.client;

import io.raftkv.protocol.v1.AccessGrpc;
import io.raftkv.protocol.v1.LoginRequest;
import io.raftkv.protocol.v1.LoginResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A source of tokens for a user with a password. The session logs in when a token is first needed.
 * It logs in again before the token expires, or when a server rejects the token. Thread-safe. No
 * thread blocks.
 */
final class LoginSession {
  /** The part of a token's life after which the session requests the next token. */
  private static final double RENEWED_AFTER = 0.8;

  /**
   * The time after a refusal in which the session does not log in again. Servers lock out a user
   * who fails too often.
   */
  private static final Duration REFUSAL_PAUSE = Duration.ofSeconds(10);

  /** The codes after which it is useless to try the same password again at once. */
  private static final Set<String> REFUSALS =
      Set.of("unauthenticated", "too_many_attempts", "auth_disabled");

  private final ClientCore core;
  private final LoginRequest request;

  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below
  private @Nullable String token;
  private long renewsAt;
  private @Nullable CompletableFuture<String> pendingLogin;
  private @Nullable Throwable refusal;
  private long refusedAt;

  LoginSession(ClientCore core, CredentialSource.Login login) {
    this.core = core;
    this.request =
        LoginRequest.newBuilder().setUsername(login.user()).setPassword(login.password()).build();
  }

  /**
   * Returns a token that is valid as far as the client knows. The future fails if the login does.
   */
  CompletableFuture<String> token() {
    CompletableFuture<String> login = null;
    CompletableFuture<String> result;
    lock.lock();
    try {
      Throwable refused = refusal;
      String current = token;
      boolean due = current == null || System.nanoTime() - renewsAt >= 0;
      if (due && mayLogIn(refused) && pendingLogin == null) {
        login = new CompletableFuture<>();
        pendingLogin = login;
      }
      if (current != null) {
        result = CompletableFuture.completedFuture(current);
      } else if (pendingLogin != null) {
        result = pendingLogin.copy();
      } else {
        result = CompletableFuture.failedFuture(Objects.requireNonNull(refused));
      }
    } finally {
      lock.unlock();
    }
    if (login != null) {
      logIn(login);
    }
    return result;
  }

  private boolean mayLogIn(@Nullable Throwable refused) {
    return refused == null || System.nanoTime() - refusedAt >= REFUSAL_PAUSE.toNanos();
  }

  private void logIn(CompletableFuture<String> login) {
    CallSpec<LoginRequest, LoginResponse, LoginResponse> spec =
        CallSpec.anonymous(AccessGrpc.getLoginMethod(), request, response -> response);
    var unused =
        RetriedCall.start(core, spec, core.settings().deadline())
            .own()
            .whenComplete(
                (response, failure) -> {
                  if (response != null) {
                    storeToken(response);
                    login.complete(response.getToken());
                  } else {
                    loginFailed(failure);
                    login.completeExceptionally(failure);
                  }
                });
  }

  private void storeToken(LoginResponse response) {
    // This machine's clock may be wrong. A server then rejects the token, and another is requested.
    long life = response.getExpiresMillis() - System.currentTimeMillis();
    long lifeNanos = life <= 0 ? Long.MAX_VALUE / 2 : TimeUnit.MILLISECONDS.toNanos(life);
    lock.lock();
    try {
      token = response.getToken();
      renewsAt = System.nanoTime() + (long) (lifeNanos * RENEWED_AFTER);
      pendingLogin = null;
      refusal = null;
    } finally {
      lock.unlock();
    }
  }

  private void loginFailed(Throwable failure) {
    boolean refused = isRefusal(failure);
    lock.lock();
    try {
      pendingLogin = null;
      refusal = refused ? failure : null;
      refusedAt = System.nanoTime();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns whether servers refused the login. Other errors come from the network or the servers'
   * state.
   */
  static boolean isRefusal(Throwable failure) {
    Throwable cause = failure.getCause() instanceof RaftKvException wrapped ? wrapped : failure;
    return cause instanceof RaftKvException said && REFUSALS.contains(said.code());
  }

  /** Drops a token that a server has rejected, so that the next call gets another one. */
  void dropToken(String rejected) {
    lock.lock();
    try {
      if (rejected.equals(token)) {
        token = null;
      }
    } finally {
      lock.unlock();
    }
  }
}
