/**
 * The storage engine: the log, the snapshots, their formats, the offline tools and a read cache.
 */
@org.jspecify.annotations.NullMarked
module io.raftkv.adapters.storage {
  requires aircompressor.v3;
  requires com.github.benmanes.caffeine;
  requires transitive io.raftkv.application;
  requires io.raftkv.errno;
  requires org.apache.logging.log4j;
  requires static transitive org.jspecify;

  exports io.raftkv.adapters.storage.cache;
  exports io.raftkv.adapters.storage.cipher;
  exports io.raftkv.adapters.storage.codec;
  exports io.raftkv.adapters.storage.directory;
  exports io.raftkv.adapters.storage.disk;
  exports io.raftkv.adapters.storage.keyring;
  exports io.raftkv.adapters.storage.member;
  exports io.raftkv.adapters.storage.offline;
  exports io.raftkv.adapters.storage.offline.inspect;
  exports io.raftkv.adapters.storage.offline.restore;
  exports io.raftkv.adapters.storage.value;
  exports io.raftkv.adapters.storage.wal;
}
