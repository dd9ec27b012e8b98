/** The parsers of times and durations, for the server, its tools, kvcli and the operator. */
@org.jspecify.annotations.NullMarked
module io.raftkv.time {
  requires static transitive org.jspecify;

  exports io.raftkv.time;
}
