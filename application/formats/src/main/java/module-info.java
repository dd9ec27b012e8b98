/** The readers and the writer of configuration files, for kvcli and the console. */
@org.jspecify.annotations.NullMarked
module io.raftkv.formats {
  requires static transitive org.jspecify;
  requires com.fasterxml.jackson.core;
  requires org.yaml.snakeyaml;

  exports io.raftkv.formats;
}
