/** A reader of etcd's database, for kvcli and the offline tools. */
@org.jspecify.annotations.NullMarked
module io.raftkv.bolt {
  requires transitive io.raftkv.protocol.etcd;
  requires static transitive org.jspecify;

  exports io.raftkv.bolt;
}
