package io.raftkv.adapters.keys;

import io.raftkv.application.port.MasterKeys;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.UnresolvedAddressException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** The versions of one key in the Transit engine of Vault. Each call has its own connection. */
final class VaultKeys implements MasterKeys {
  private static final Pattern CIPHERTEXT = Pattern.compile("vault:v([0-9]+):[!-~]+");
  private static final int RESPONSE_BYTES_MAX = 64 * 1024;

  private final VaultAddress address;
  private final VaultAccess access;

  VaultKeys(VaultAddress address, VaultAccess access) {
    this.address = address;
    this.access = access;
  }

  @Override
  public Wrapped wrap(byte[] dataKey) throws IOException {
    return ServiceCall.run(address, ServiceCall.DEADLINE, () -> encrypt(dataKey));
  }

  @Override
  public Optional<byte[]> unwrap(Wrapped wrapped) throws IOException {
    if (!wrapped.masterKey().startsWith(address.namePrefix())) {
      return Optional.empty();
    }
    return Optional.of(
        ServiceCall.run(address, ServiceCall.DEADLINE, () -> decrypt(wrapped.ciphertext())));
  }

  private Wrapped encrypt(byte[] dataKey) throws IOException, InterruptedException {
    String body = VaultJson.object("plaintext", Base64.getEncoder().encodeToString(dataKey));
    Matcher ciphertext =
        CIPHERTEXT.matcher(post("encrypt", body).getOrDefault("/data/ciphertext", ""));
    if (!ciphertext.matches()) {
      throw notTransit();
    }
    return new Wrapped(address.namePrefix() + ciphertext.group(1), ciphertext.group());
  }

  private byte[] decrypt(String ciphertext) throws IOException, InterruptedException {
    String dataKey =
        post("decrypt", VaultJson.object("ciphertext", ciphertext)).get("/data/plaintext");
    if (dataKey == null) {
      throw notTransit();
    }
    try {
      return Base64.getDecoder().decode(dataKey);
    } catch (IllegalArgumentException notBase64) {
      throw notTransit();
    }
  }

  private static IOException notTransit() {
    return new IOException("the answer is not from Vault's Transit engine");
  }

  /** Returns the strings of a successful response by their JSON pointers. */
  private Map<String, String> post(String operation, String body)
      throws IOException, InterruptedException {
    String token = access.token();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(address.url(operation))
            .header("Content-Type", "application/json")
            .header("X-Vault-Token", token)
            .header("X-Vault-Request", "true") // Vault Agent can require this header.
            .POST(BodyPublishers.ofString(body));
    access.namespace().ifPresent(namespace -> request.header("X-Vault-Namespace", namespace));
    HttpResponse<byte[]> response;
    HttpClient client = access.client(address.url(operation));
    try (client) {
      response =
          client.send(
              request.build(),
              BodyHandlers.limiting(BodyHandlers.ofByteArray(), RESPONSE_BYTES_MAX));
    } catch (IOException e) {
      // The exception is no cause, because it may quote a response that repeats the token.
      throw TransientException.of(
          ServiceCall.isTransient(e), withoutToken(failure(e), token), null);
    }
    Map<String, String> fields = VaultJson.strings(response.body());
    int status = response.statusCode();
    if (status == 200) {
      return fields;
    }
    String error = withoutToken(fields.getOrDefault("/errors/0", ""), token);
    // A standby node responds with 412 until it knows a new token.
    boolean isTransient = status == 412 || ServiceCall.isTransient(status);
    throw TransientException.of(isTransient, refusal(operation, status, error), null);
  }

  private static String withoutToken(String text, String token) {
    return text.replace(token, "***");
  }

  private static String failure(IOException e) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnresolvedAddressException) {
        return "Vault is not reachable: the host's name is unknown";
      }
      if (cause instanceof SSLException) {
        return "TLS with Vault failed; check the URL and VAULT_CACERT (" + cause.getMessage() + ")";
      }
    }
    return switch (e) {
      case HttpConnectTimeoutException _ -> "Vault is not reachable: connecting timed out";
      case ConnectException _ -> "Vault is not reachable: the connection failed";
      default -> "Vault sent no valid answer (" + e.getMessage() + ")";
    };
  }

  private String refusal(String operation, int status, String error) {
    if (status / 100 == 3) {
      return "Vault redirects the request, and RaftKV follows no redirect; name the active node";
    }
    if (error.contains("Vault is sealed")) {
      return "Vault is sealed";
    }
    if (error.contains("invalid token")) {
      return "permission denied: the token is invalid or has expired";
    }
    // Vault takes an encryption with a missing key for its creation, which a good policy denies.
    if (status == 403) {
      return "permission denied: the token needs \"update\" on "
          + address.path(operation)
          + ", and the key must exist";
    }
    if (error.contains("key not found")) {
      return "no such key";
    }
    if (error.contains("no handler for route")) {
      return "no such key: no engine is mounted at " + address.mount();
    }
    if (error.contains("too old")) {
      return "the key's version is too old; lower its min_decryption_version in Vault";
    }
    if (error.contains("message authentication failed")) {
      return "the wrapped data key is damaged, or another key with the same name wrapped it";
    }
    return "Vault answers with status " + status + (error.isBlank() ? "" : ": " + error);
  }

  @Override
  public String describe() {
    return address.toString();
  }

  @Override
  public boolean isRemote() {
    return true;
  }
}
