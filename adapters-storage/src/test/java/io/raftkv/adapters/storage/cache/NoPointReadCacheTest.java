package io.raftkv.adapters.storage.cache;

import io.raftkv.application.port.PointReadCache;

final class NoPointReadCacheTest extends PointReadCacheContract {
  @Override
  protected PointReadCache create() {
    return new NoPointReadCache();
  }
}
