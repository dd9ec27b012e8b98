/** The texts of the operating system's errors, for the adapters and tools that decide by them. */
@org.jspecify.annotations.NullMarked
module io.raftkv.errno {
  requires static transitive org.jspecify;

  exports io.raftkv.errno;
}
