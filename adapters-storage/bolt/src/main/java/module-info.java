/** A reader of bbolt's files, for kvcli and the offline tools. */
@org.jspecify.annotations.NullMarked
module io.raftkv.bolt {
  requires static transitive org.jspecify;

  exports io.raftkv.bolt;
}
