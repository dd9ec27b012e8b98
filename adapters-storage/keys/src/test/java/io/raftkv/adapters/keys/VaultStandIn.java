package io.raftkv.adapters.keys;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A fake Vault with the key {@code raftkv} at {@code team/transit}. Its errors are those of Vault
 * 2.0.
 */
final class VaultStandIn extends StandIn {
  static final String TOKEN = "hvs.0123456789abcdefghijklmn";

  final AtomicInteger version = new AtomicInteger(1);
  volatile int minDecryptionVersion = 1;
  volatile String token = TOKEN;

  private final Map<String, String> plaintexts = new ConcurrentHashMap<>();

  VaultStandIn(HttpServer server) throws IOException {
    super(server);
  }

  static Answer error(int status, String text) {
    return new Answer(status, "{'errors':['" + text + "']}");
  }

  @Override
  Answer answer(String path, Headers headers, Map<String, String> body) {
    if (!token.equals(headers.getFirst("X-Vault-Token"))) {
      return error(403, "2 errors occurred:\\n\\t* permission denied\\n\\t* invalid token\\n\\n");
    }
    return switch (path) {
      case "/v1/team/transit/encrypt/raftkv" -> encrypt(body.getOrDefault("/plaintext", ""));
      case "/v1/team/transit/decrypt/raftkv" -> decrypt(body.getOrDefault("/ciphertext", ""));
      default -> error(403, "1 error occurred:\\n\\t* permission denied\\n\\n");
    };
  }

  private Answer encrypt(String plaintext) {
    String ciphertext = "vault:v" + version + ":" + randomText();
    plaintexts.put(ciphertext, plaintext);
    return data("'ciphertext':'" + ciphertext + "','key_version':" + version);
  }

  private Answer decrypt(String ciphertext) {
    if (!ciphertext.startsWith("vault:v")) {
      return error(400, "invalid ciphertext: no prefix");
    }
    if (Integer.parseInt(ciphertext.split(":", 3)[1].substring(1)) < minDecryptionVersion) {
      return error(400, "ciphertext or signature version is disallowed by policy (too old)");
    }
    String plaintext = plaintexts.get(ciphertext);
    return plaintext == null
        ? error(400, "cipher: message authentication failed")
        : data("'plaintext':'" + plaintext + "'");
  }

  private static Answer data(String fields) {
    return new Answer(
        200,
        "{'lease_id':'','renewable':false,'data':{" + fields + "},'warnings':null,'auth':null}");
  }
}
