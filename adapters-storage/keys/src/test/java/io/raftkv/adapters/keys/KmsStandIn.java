package io.raftkv.adapters.keys;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A fake AWS KMS with two keys, and with {@code alias/raftkv}, which points to one of them. */
final class KmsStandIn extends StandIn {
  static final String ARN = "arn:aws:kms:eu-west-1:123456789012:";
  static final String FIRST = "11111111-1111-1111-1111-111111111111";
  static final String SECOND = "mrk-22222222222222222222222222222222";

  private record Secret(String keyId, String plaintext) {}

  volatile String aliasTarget = FIRST;

  private final Map<String, Secret> secrets = new ConcurrentHashMap<>();

  KmsStandIn() throws IOException {
    this(HttpServer.create());
  }

  KmsStandIn(HttpServer server) throws IOException {
    super(server);
  }

  static Answer error(String type, String message) {
    return new Answer(400, "{'__type':'" + type + "','message':'" + message + "'}");
  }

  @Override
  Answer answer(String path, Headers headers, Map<String, String> body) {
    if (!"raftkv".equals(body.get("/EncryptionContext/application"))) {
      return error("AccessDeniedException", "The policy requires the encryption context.");
    }
    String key = body.getOrDefault("/KeyId", "");
    String keyId = key.endsWith("alias/raftkv") ? aliasTarget : key.replaceFirst(".*:key/", "");
    return switch (String.valueOf(headers.getFirst("X-Amz-Target"))) {
      case "TrentService.Encrypt" -> encrypt(keyId, body.getOrDefault("/Plaintext", ""));
      case "TrentService.Decrypt" -> decrypt(keyId, body.getOrDefault("/CiphertextBlob", ""));
      default -> error("AccessDeniedException", "The policy allows no other action.");
    };
  }

  private Answer encrypt(String keyId, String plaintext) {
    if (!keyId.equals(FIRST) && !keyId.equals(SECOND)) {
      return error("NotFoundException", "Alias " + ARN + keyId + " is not found.");
    }
    String ciphertext = randomText();
    secrets.put(ciphertext, new Secret(keyId, plaintext));
    return success(keyId, "CiphertextBlob", ciphertext);
  }

  private Answer decrypt(String keyId, String ciphertext) {
    Secret secret = secrets.get(ciphertext);
    if (secret == null) {
      return error("InvalidCiphertextException", "");
    }
    return keyId.isEmpty() || keyId.equals(secret.keyId())
        ? success(secret.keyId(), "Plaintext", secret.plaintext())
        : error("IncorrectKeyException", "");
  }

  private static Answer success(String keyId, String field, String value) {
    return new Answer(200, "{'KeyId':'%skey/%s','%s':'%s'}".formatted(ARN, keyId, field, value));
  }
}
