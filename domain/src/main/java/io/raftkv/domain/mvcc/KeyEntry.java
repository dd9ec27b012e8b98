package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.Key;

/** A key and its version at the revision of a scan. */
public record KeyEntry(Key key, VersionedValue versioned) {}
