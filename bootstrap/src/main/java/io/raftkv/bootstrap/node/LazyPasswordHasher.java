package io.raftkv.bootstrap.node;

import io.raftkv.application.port.auth.Passwords;
import io.raftkv.bootstrap.access.BcryptPasswords;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Hashes passwords by threads that start with the first password. Thread-safe. */
@Singleton
public final class LazyPasswordHasher implements Passwords, AutoCloseable {
  private final int cost;
  private @Nullable BcryptPasswords started; // guarded by this

  @Inject
  LazyPasswordHasher(Configuration configuration) {
    cost = Math.toIntExact(configuration.value(Settings.BCRYPT_COST));
  }

  private synchronized BcryptPasswords passwords() {
    BcryptPasswords passwords = started;
    if (passwords == null) {
      passwords = new BcryptPasswords(cost);
      started = passwords;
    }
    return passwords;
  }

  @Override
  public CompletableFuture<String> hash(String password) {
    return passwords().hash(password);
  }

  @Override
  public int parallelism() {
    return passwords().parallelism();
  }

  @Override
  public CompletableFuture<Boolean> matches(String password, String hash) {
    return passwords().matches(password, hash);
  }

  /** Stops the threads, if there are any. */
  @Override
  public synchronized void close() {
    if (started != null) {
      started.close();
    }
  }
}
