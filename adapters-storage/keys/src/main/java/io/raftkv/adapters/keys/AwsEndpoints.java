package io.raftkv.adapters.keys;

import java.io.IOException;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import software.amazon.awssdk.awscore.endpoint.AwsClientEndpointProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.profiles.ProfileProperty;

/**
 * Checks the endpoints that the AWS SDK finds by itself: in system properties, the environment, a
 * profile, or its section of services.
 */
final class AwsEndpoints {
  private AwsEndpoints() {}

  /**
   * Returns the endpoint of KMS; empty for that of Amazon.
   *
   * @throws IOException if data keys would travel there in plain text
   */
  static Optional<URI> kms() throws IOException {
    return checked("Kms");
  }

  /** Fails if the token and the credentials of a role would travel in plain text. */
  static void checkSts() throws IOException {
    if (assumesRole()) {
      var _ = checked("Sts");
    }
  }

  private static Optional<URI> checked(String service) throws IOException {
    Optional<URI> url = configured(service);
    if (url.isPresent() && !ServiceCall.isPrivate(url.get())) {
      throw new IOException(
          "the endpoint of %s must be a URL with https, or with http on loopback; correct %s, AWS_ENDPOINT_URL, their system properties, or endpoint_url in the AWS profile"
              .formatted(service.toUpperCase(Locale.ROOT), variable(service)));
    }
    return url;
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
