/**
 * The reader of PEM files and the check and creation of certificates, for the server, the clients
 * and the operator.
 */
@org.jspecify.annotations.NullMarked
module io.raftkv.trust {
  requires static org.bouncycastle.pkix;
  requires static org.bouncycastle.provider;
  requires static transitive org.jspecify;

  exports io.raftkv.trust;
  exports io.raftkv.trust.issue;
}
