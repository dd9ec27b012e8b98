package io.raftkv.adapters.backup;

import java.net.URI;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * The settings for access to S3.
 *
 * @param endpoint the URL of storage that is not Amazon's; if empty, that of the environment or
 *     {@code ~/.aws}
 * @param region the region; if empty, that of the environment or {@code ~/.aws}; with an endpoint,
 *     {@code us-east-1} if these name none
 * @param key the credentials; if empty, the SDK finds them like every AWS program, in the
 *     environment, in {@code ~/.aws}, or by the machine's role
 * @param isVirtualHosted whether the endpoint's URLs have the bucket in the host, not in the path
 */
public record S3Access(
    Optional<URI> endpoint, Optional<String> region, Optional<S3Key> key, boolean isVirtualHosted) {
  /** Creates the settings from texts. An empty text means that the setting is not given. */
  public static S3Access of(String endpoint, String region, Optional<S3Key> key) {
    return new S3Access(
        Optional.of(endpoint).filter(url -> !url.isEmpty()).map(URI::create),
        Optional.of(region).filter(name -> !name.isEmpty()),
        key,
        false);
  }

  public S3Access virtualHosted(boolean isOn) {
    return new S3Access(endpoint, region, key, isOn);
  }

  S3Client client(Retries retries) {
    return builder()
        .overrideConfiguration(
            all ->
                all.retryStrategy(retries.strategy()).addExecutionInterceptor(new WebPageGuard()))
        .build();
  }

  S3ClientBuilder builder() {
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClientBuilder(AwsCaBundle.HttpService.httpClient(AwsCaBundle.FILE))
            // Many other servers store the frames of the newer checksums as part of the data.
            // MultipartUpload sends an older checksum, which all servers know.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
    key.map(S3Access::provider).ifPresent(builder::credentialsProvider);
    region.map(Region::of).ifPresent(builder::region);
    endpoint
        .or(S3Access::endpointOfEnvironment)
        .ifPresent(
            url -> {
              builder.endpointOverride(url).forcePathStyle(!isVirtualHosted);
              if (region.isEmpty()) {
                builder.region(regionOfEnvironment());
              }
            });
    return builder;
  }

  /** Returns the endpoint that the SDK finds in the environment or in {@code ~/.aws}. */
  private static Optional<URI> endpointOfEnvironment() {
    try (S3Client probe =
        S3Client.builder()
            .region(Region.US_EAST_1)
            .httpClientBuilder(UrlConnectionHttpClient.builder())
            .build()) {
      return probe.serviceClientConfiguration().endpointOverride();
    }
  }

  /**
   * Returns the region that the environment or {@code ~/.aws} names, or else the one that most
   * other servers accept. The SDK's own search would also query the metadata service of Amazon's
   * machines, which knows nothing about other storage.
   */
  private static Region regionOfEnvironment() {
    try {
      return new AwsRegionProviderChain(
              new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
          .getRegion();
    } catch (SdkClientException noneIsNamed) {
      return Region.US_EAST_1;
    }
  }

  private static AwsCredentialsProvider provider(S3Key key) {
    return StaticCredentialsProvider.create(
        key.sessionToken.isEmpty()
            ? AwsBasicCredentials.create(key.id, key.secret)
            : AwsSessionCredentials.create(key.id, key.secret, key.sessionToken));
  }
}
