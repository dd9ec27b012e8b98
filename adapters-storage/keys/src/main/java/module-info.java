/** The sources of the master keys for encryption at rest. */
@org.jspecify.annotations.NullMarked
module io.raftkv.adapters.keys {
  requires transitive io.raftkv.application;
  requires static transitive org.jspecify;

  exports io.raftkv.adapters.keys;
}
