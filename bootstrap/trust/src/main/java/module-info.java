/**
 * The check of certificates against a file of authorities, for the server, the clients and the
 * operator.
 */
@org.jspecify.annotations.NullMarked
module io.raftkv.trust {
  requires static transitive org.jspecify;

  exports io.raftkv.trust;
}
