package io.raftkv.adapters.keys;

import io.raftkv.application.port.MasterKeys.Wrapped;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.KmsClientBuilder;
import software.amazon.awssdk.services.kms.model.DecryptRequest;
import software.amazon.awssdk.services.kms.model.EncryptRequest;
import software.amazon.awssdk.services.kms.model.EncryptResponse;

/**
 * A client of AWS KMS, which uses the SDK. The given variables come first; the SDK searches for the
 * settings that they lack. Thread-safe.
 */
final class KmsConnection {
  /** The encryption context. Stored data keys and key policies depend on it: it never changes. */
  private static final Map<String, String> CONTEXT = Map.of("application", "raftkv");

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(4);
  private static final int ATTEMPTS = 2;

  private final KmsAddress address;
  private final KmsClient client;

  KmsConnection(KmsAddress address, KeyEnvironment variables) throws IOException {
    this.address = address;
    KmsClientBuilder builder =
        KmsClient.builder()
            .overrideConfiguration(all -> all.retryStrategy(retry -> retry.maxAttempts(ATTEMPTS)));
    address
        .region()
        .or(() -> variables.get("AWS_REGION"))
        .or(() -> variables.get("AWS_DEFAULT_REGION"))
        .map(Region::of)
        .ifPresent(builder::region);
    try {
      Optional<URI> endpoint = endpoint(variables);
      endpoint.ifPresent(builder::endpointOverride);
      Optional<AwsCredentials> credentials = credentials(variables);
      if (credentials.isPresent()) {
        builder.credentialsProvider(StaticCredentialsProvider.create(credentials.get()));
      } else {
        AwsEndpoints.checkSts();
      }
      client = builder.httpClient(httpClient(endpoint, variables)).build();
    } catch (SdkException e) {
      throw failure(e);
    }
  }

  private static SdkHttpClient httpClient(Optional<URI> endpoint, KeyEnvironment variables)
      throws IOException {
    if (endpoint.filter(ServiceCall::isPlain).isPresent()) {
      return UrlConnectionHttpClient.create(KmsConnection::withoutProxy);
    }
    UrlConnectionHttpClient.Builder builder = UrlConnectionHttpClient.builder();
    Optional<String> bundle = variables.get("AWS_CA_BUNDLE");
    if (bundle.isPresent()) {
      TrustManager[] trust = CaFile.read("AWS_CA_BUNDLE", bundle.get(), true);
      builder.tlsTrustManagersProvider(() -> trust);
    }
    return builder
        .connectionTimeout(ServiceCall.CONNECT_TIMEOUT)
        .socketTimeout(READ_TIMEOUT)
        .build();
  }

  private static HttpURLConnection withoutProxy(URI url) {
    try {
      HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout((int) ServiceCall.CONNECT_TIMEOUT.toMillis());
      connection.setReadTimeout((int) READ_TIMEOUT.toMillis());
      return connection;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Optional<URI> endpoint(KeyEnvironment variables) throws IOException {
    String name =
        variables.get("AWS_ENDPOINT_URL_KMS").isPresent()
            ? "AWS_ENDPOINT_URL_KMS"
            : "AWS_ENDPOINT_URL";
    Optional<String> text = variables.get(name);
    if (text.isEmpty()) {
      return AwsEndpoints.kms();
    }
    try {
      URI url = new URI(text.get());
      if (!ServiceCall.isPrivate(url)) {
        throw new IOException(name + " must be a URL with https, or with http on loopback");
      }
      return Optional.of(url);
    } catch (URISyntaxException e) {
      throw new IOException(name + " must be a URL: " + e.getReason());
    }
  }

  private static Optional<AwsCredentials> credentials(KeyEnvironment variables) {
    Optional<String> id = variables.get("AWS_ACCESS_KEY_ID");
    Optional<String> secret = variables.get("AWS_SECRET_ACCESS_KEY");
    Optional<String> session = variables.get("AWS_SESSION_TOKEN");
    if (id.isEmpty() || secret.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        session.isPresent()
            ? AwsSessionCredentials.create(id.get(), secret.get(), session.get())
            : AwsBasicCredentials.create(id.get(), secret.get()));
  }

  Wrapped encrypt(byte[] dataKey) throws IOException {
    EncryptRequest request =
        EncryptRequest.builder()
            .keyId(address.key())
            .encryptionContext(CONTEXT)
            .plaintext(SdkBytes.fromByteArray(dataKey))
            .build();
    try {
      EncryptResponse response = client.encrypt(request);
      if (response.ciphertextBlob() == null
          || response.keyId() == null
          || !response.keyId().matches("[!-~]+")) {
        throw new IOException("the answer lacks the ciphertext or the key's ARN");
      }
      return new Wrapped(
          KmsAddress.PREFIX + response.keyId(),
          Base64.getEncoder().encodeToString(response.ciphertextBlob().asByteArray()));
    } catch (SdkException e) {
      throw failure(e);
    }
  }

  byte[] decrypt(String ciphertext) throws IOException {
    DecryptRequest.Builder request = DecryptRequest.builder().encryptionContext(CONTEXT);
    try {
      request.ciphertextBlob(SdkBytes.fromByteArray(Base64.getDecoder().decode(ciphertext)));
    } catch (IllegalArgumentException e) {
      throw new IOException("the wrapped data key is damaged", e);
    }
    // An alias may point to a newer key by now. Without a key, KMS finds it in the ciphertext.
    if (address.keyId().isPresent()) {
      request.keyId(address.key());
    }
    try {
      SdkBytes dataKey = client.decrypt(request.build()).plaintext();
      if (dataKey == null) {
        throw new IOException("the answer lacks the data key");
      }
      return dataKey.asByteArray();
    } catch (SdkException e) {
      throw failure(e);
    }
  }

  private static IOException failure(SdkException e) {
    if (e instanceof AwsServiceException refusal && refusal.awsErrorDetails() != null) {
      String code =
          Objects.requireNonNullElse(
              refusal.awsErrorDetails().errorCode(), "status " + refusal.statusCode());
      String detail = Objects.requireNonNullElse(refusal.awsErrorDetails().errorMessage(), "");
      return TransientException.of(
          refusal.isThrottlingException() || ServiceCall.isTransient(refusal.statusCode()),
          reason(code) + " (" + code + (detail.isBlank() ? "" : ": " + detail) + ")",
          e);
    }
    String message = String.valueOf(e.getMessage());
    // The SDK's own messages list every place that it searched, in a thousand characters.
    if (message.startsWith("Unable to load credentials")) {
      return new IOException(
          "found no AWS credentials in the environment, in ~/.aws, or by a role", e);
    }
    if (message.startsWith("Unable to load region")) {
      return new IOException("found no AWS region; name the key by its ARN, or set AWS_REGION", e);
    }
    if (message.startsWith("Unable to execute HTTP request")) {
      return TransientException.of(
          ServiceCall.isTransient(e),
          "KMS is not reachable (" + Objects.requireNonNullElse(e.getCause(), e) + ")",
          e);
    }
    return new IOException(message, e);
  }

  private static String reason(String code) {
    return switch (code) {
      case "AccessDeniedException" -> "permission denied; RaftKV needs kms:Encrypt and kms:Decrypt";
      case "ThrottlingException" -> "KMS throttles the requests";
      case "NotFoundException" -> "no such key";
      case "DisabledException", "KMSInvalidStateException" -> "the key is not enabled";
      case "InvalidCiphertextException" -> "the wrapped data key is damaged";
      default -> "KMS refuses the request";
    };
  }
}
