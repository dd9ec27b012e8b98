package io.raftkv.bootstrap.tls;

import io.raftkv.trust.PemText;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks which TLS clients accept the public key of a certificate.
 *
 * <p>The server itself can use RSA, the curves P-256, P-384 and P-521, Ed25519 and Ed448. Clients
 * with BoringSSL offer neither P-521 nor Ed25519 or Ed448, and no setting of the server changes
 * that.
 */
public final class CertifiedKey {
  /** The advice for users whose key is refused or accepted by few clients. */
  public static final String ADVICE =
      "create a key on the curve P-256 by openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256"
          + " -pkeyopt ec_param_enc:named_curve -nodes -keyout key.pem -out request.pem"
          + " -subj /CN=HOST, and let your authority sign the request";

  private static final Set<String> KINDS = Set.of("RSA", "EC", "EdDSA");
  private static final Set<String> CURVES = Set.of("secp256r1", "secp384r1", "secp521r1");

  private CertifiedKey() {}

  /** Refuses the file of the private key if the server cannot use such a key. */
  static void requireUsable(PublicKey key, PemText file) {
    if (!KINDS.contains(key.getAlgorithm())) {
      throw file.error("keys of the kind " + key.getAlgorithm() + " are not supported; " + ADVICE);
    }
    if (key instanceof ECPublicKey ec && !CURVES.contains(curve(ec))) {
      throw file.error("keys on the curve " + curve(ec) + " are not supported; " + ADVICE);
    }
  }

  /**
   * Returns a warning that many clients cannot connect to a server with the key, or null if all
   * common clients can.
   */
  public static @Nullable String warning(PublicKey key) {
    String kind =
        switch (key) {
          case ECPublicKey ec when curve(ec).equals("secp521r1") -> "P-521";
          case EdECPublicKey edwards -> edwards.getParams().getName();
          default -> null;
        };
    return kind == null
        ? null
        : "many clients do not accept the certificate, since its key is of the kind "
            + kind
            + ": kvcli --protocol grpc, most other gRPC clients, and Chrome";
  }

  private static String curve(ECPublicKey key) {
    try {
      AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
      parameters.init(key.getParams());
      return parameters.getParameterSpec(ECGenParameterSpec.class).getName();
    } catch (GeneralSecurityException noName) {
      return "without a name";
    }
  }
}
