package io.raftkv.client.spring;

import static org.springframework.util.StringUtils.hasLength;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvClientBuilder;
import io.raftkv.client.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.Resource;
import org.springframework.util.ResourceUtils;

/**
 * The settings of the client. An empty text counts as not set, but no variable of kvcli and no
 * client certificate replaces an empty credential.
 *
 * @param endpoints gRPC addresses of the nodes, each as host:port.
 * @param apiKey API key. Set at most one of an API key, a token and a username.
 * @param token Bearer token, which the client does not renew.
 * @param username User as whom the client logs in.
 * @param password Password of that user.
 * @param deadline Time for a call with all its retries.
 * @param directRouting Whether calls go straight to the leader, or to a node of the key's shard.
 * @param preferNearest Whether to use the endpoint with the shortest round trip.
 * @param tls Encryption of the connections.
 */
@ConfigurationProperties(RaftKvProperties.PREFIX)
public record RaftKvProperties(
    @DefaultValue("localhost:9090") List<String> endpoints,
    @Nullable String apiKey,
    @Nullable String token,
    @Nullable String username,
    @Nullable String password,
    @DefaultValue("10s") Duration deadline,
    @DefaultValue("true") boolean directRouting,
    @DefaultValue("false") boolean preferNearest,
    @DefaultValue Tls tls) {
  static final String PREFIX = "raftkv";

  /**
   * The settings of TLS.
   *
   * @param enabled Whether to use TLS. True by default if one of the files is set.
   * @param caCert PEM file with the trusted CAs. By default those of Java are trusted.
   * @param cert PEM file with the client's certificate.
   * @param key PEM file with the client's private key.
   */
  public record Tls(
      @Nullable Boolean enabled,
      @DefaultValue("") String caCert,
      @DefaultValue("") String cert,
      @DefaultValue("") String key) {
    private static Path file(String location) {
      try {
        if (location.startsWith(ResourceUtils.CLASSPATH_URL_PREFIX)) {
          Resource resource = new DefaultResourceLoader().getResource(location);
          return resource.isFile() ? resource.getFile().toPath() : copy(resource);
        }
        return ResourceUtils.getFile(location).toPath();
      } catch (IOException e) {
        throw new IllegalArgumentException("raftkv.tls needs files: " + e.getMessage(), e);
      }
    }

    /** Copies a file out of a jar. Only the owner can read the copy. */
    private static Path copy(Resource resource) throws IOException {
      byte[] content = resource.getContentAsByteArray();
      Path copy = Files.createTempFile("raftkv-tls-", ".pem");
      copy.toFile().deleteOnExit();
      return Files.write(copy, content);
    }

    Optional<TlsOptions> options() {
      if (enabled == null ? (caCert + cert + key).isEmpty() : !enabled) {
        return Optional.empty();
      }
      if (cert.isEmpty() != key.isEmpty()) {
        throw new IllegalArgumentException(
            "set both raftkv.tls.cert and raftkv.tls.key, or neither");
      }
      TlsOptions options =
          caCert.isEmpty() ? TlsOptions.trustingPlatform() : TlsOptions.trusting(file(caCert));
      return Optional.of(
          cert.isEmpty() ? options : options.clientCertificate(file(cert), file(key)));
    }
  }

  /** Returns a builder with these settings, for a bean of your own that needs further ones. */
  public RaftKvClientBuilder clientBuilder() {
    return clientBuilder(System.getenv());
  }

  /** Spring also binds the variables of kvcli. They give way to the application's credentials. */
  RaftKvClientBuilder clientBuilder(Map<String, String> variables) {

    RaftKvClientBuilder builder =
        RaftKvClient.builder()
            .endpoints(endpoints)
            .deadline(deadline)
            .directRouting(directRouting)
            .preferNearest(preferNearest);
    tls.options().ifPresent(builder::tls);
    String ownKey = Objects.equals(apiKey, variables.get("RAFTKV_API_KEY")) ? null : apiKey;
    String ownToken = Objects.equals(token, variables.get("RAFTKV_TOKEN")) ? null : token;
    if (hasLength(ownKey) || hasLength(ownToken) || hasLength(username) || hasLength(password)) {
      authenticate(builder, ownKey, ownToken);
    } else {
      refuseEmptyCredential();
      authenticate(builder, apiKey, token);
    }
    return builder;
  }

  /** Sets every credential that has a value. The builder refuses more than one. */
  private void authenticate(
      RaftKvClientBuilder builder, @Nullable String key, @Nullable String bearer) {
    if (key != null && !key.isEmpty()) {
      builder.apiKey(key);
    }
    if (bearer != null && !bearer.isEmpty()) {
      builder.bearerToken(bearer);
    }
    if (hasLength(username) || hasLength(password)) {
      builder.login(Objects.toString(username, ""), Objects.toString(password, ""));
    }
  }

  /** An empty credential is a secret that did not arrive. Its substitute may have more rights. */
  private void refuseEmptyCredential() {
    boolean hasSubstitute = hasLength(apiKey) || hasLength(token) || !tls.cert().isEmpty();
    if (hasSubstitute && Arrays.asList(apiKey, token, username, password).contains("")) {
      throw new IllegalArgumentException(
          "raftkv.api-key, raftkv.token, raftkv.username or raftkv.password is empty, and RAFTKV_API_KEY, RAFTKV_TOKEN or the client certificate would replace it; give it a value, or remove it");
    }
  }

  /** Returns the endpoints, and no secret. */
  @Override
  public String toString() {
    return "RaftKV at " + String.join(",", endpoints);
  }
}
