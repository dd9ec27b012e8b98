package io.raftkv.application.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.application.api.admin.Cluster.JoinRequest;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The values of {@code raft.cluster_token}, as the credential of a node that asks to join; or those
 * of {@code standby.token}, which the other site sends as they are.
 *
 * <p>A node sends a proof in place of the token: {@code CLAIM.MAC}. The claim is its name, address
 * and kind, in Base64. The MAC is the claim's HMAC-SHA256 under the token. So a recorded proof asks
 * for nothing but the same node again. Nodes of 1.3.0 and scripts send the token itself, which
 * counts too.
 *
 * @param tokens the first one signs, and all verify; none if the cluster has no token
 */
public record ClusterTokens(List<String> tokens) {
  private static final String HMAC = "HmacSHA256";
  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

  public ClusterTokens {
    if (tokens.contains("")) {
      throw new IllegalArgumentException("anybody could send an empty token");
    }
    tokens = List.copyOf(tokens);
  }

  public boolean isEmpty() {
    return tokens.isEmpty();
  }

  /** Returns what a node sends with its request; empty if it has no token. */
  public String proofFor(JoinRequest request) {
    return isEmpty() ? "" : proof(claimOf(request), tokens.getFirst());
  }

  /** Returns whether the text is one of the tokens itself. */
  public boolean contains(String sent) {
    return tokens.stream().anyMatch(token -> areEqual(token, sent));
  }

  /** Returns whether the text is a token, or the proof for some request. */
  public boolean accepts(String sent) {
    return accepts(sent, sent.substring(0, Math.max(0, sent.indexOf('.'))));
  }

  /** Returns whether the text is a token, or the proof for this request. */
  public boolean accepts(String sent, JoinRequest request) {
    return accepts(sent, claimOf(request));
  }

  private boolean accepts(String sent, String claim) {
    return tokens.stream()
        .anyMatch(token -> areEqual(token, sent) || areEqual(proof(claim, token), sent));
  }

  private static boolean areEqual(String secret, String sent) {
    return MessageDigest.isEqual(secret.getBytes(UTF_8), sent.getBytes(UTF_8));
  }

  private static String claimOf(JoinRequest request) {
    String kind = request.learner() ? "learner" : "voter";
    return BASE64.encodeToString(
        String.join(" ", request.nodeId(), request.address(), kind).getBytes(UTF_8));
  }

  private static String proof(String claim, String token) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(token.getBytes(UTF_8), HMAC));
      byte[] signed = ("raftkv join " + claim).getBytes(UTF_8);
      return claim + "." + BASE64.encodeToString(mac.doFinal(signed));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has " + HMAC, e);
    }
  }

  /** Returns no token, since a log must not show it. */
  @Override
  public String toString() {
    return "ClusterTokens[]";
  }
}
