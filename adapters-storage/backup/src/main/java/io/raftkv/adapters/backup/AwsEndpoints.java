package io.raftkv.adapters.backup;

import java.net.InetAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import software.amazon.awssdk.awscore.endpoint.AwsClientEndpointProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.profiles.ProfileProperty;

/**
 * The check of the endpoints that the SDK finds by itself: in system properties, the environment, a
 * profile, or its section of services. The adapter of master keys has the same rule for KMS.
 */
final class AwsEndpoints {
  private AwsEndpoints() {}

  /** Throws an {@link SdkClientException} if backups would travel in plain text. */
  static void checkS3() {
    check("S3", "; to allow plain HTTP, name the URL in backup.s3_endpoint or --s3-endpoint");
  }

  /** Throws an {@link SdkClientException} if a role's credentials would travel in plain text. */
  static void checkSts() {
    if (assumesRole()) {
      check("Sts", "");
    }
  }

  private static void check(String service, String alternative) {
    if (configured(service).filter(url -> !isPrivate(url)).isPresent()) {
      throw SdkClientException.create(
          "the endpoint of %s must be a URL with https, or with http on loopback; correct %s, AWS_ENDPOINT_URL, their system properties, or endpoint_url in the AWS profile%s"
              .formatted(service.toUpperCase(Locale.ROOT), variable(service), alternative));
    }
  }

  private static boolean isPrivate(URI url) {
    String host = url.getHost();
    return "https".equalsIgnoreCase(url.getScheme())
        || ("http".equalsIgnoreCase(url.getScheme()) && host != null && isLoopback(host));
  }

  private static boolean isLoopback(String host) {
    try {
      return host.equalsIgnoreCase("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
    } catch (IllegalArgumentException isAName) {
      return false;
    }
  }

  /** Returns the endpoint that the SDK finds for a service, such as {@code Sts}. */
  private static Optional<URI> configured(String service) {
    return AwsClientEndpointProvider.builder()
        .serviceEndpointOverrideEnvironmentVariable(variable(service))
        .serviceEndpointOverrideSystemProperty("aws.endpointUrl" + service)
        .serviceProfileProperty(service.toLowerCase(Locale.ROOT))
        .resolveFromOverrides();
  }

  private static String variable(String service) {
    return "AWS_ENDPOINT_URL_" + service.toUpperCase(Locale.ROOT);
  }

  /** Returns whether the SDK gets its credentials from STS. It prefers keys in the environment. */
  private static boolean assumesRole() {
    if (isSet(SdkSystemSetting.AWS_ACCESS_KEY_ID)
        && isSet(SdkSystemSetting.AWS_SECRET_ACCESS_KEY)) {
      return false;
    }
    return isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE)
        || ProfileFile.defaultProfileFile()
            .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
            .flatMap(profile -> profile.property(ProfileProperty.ROLE_ARN))
            .isPresent();
  }

  private static boolean isSet(SdkSystemSetting setting) {
    return setting.getStringValue().filter(text -> !text.isBlank()).isPresent();
  }
}
