package io.raftkv.adapters.keys;

import static io.raftkv.adapters.keys.Examples.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.application.port.MasterKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests of the endpoints that the SDK finds by itself. The scheme ftp stands for all that is not
 * private, so that each URL names the stand-in on loopback.
 */
final class AwsEndpointsTest {
  private final KmsStandIn kms = new KmsStandIn();
  private final String notPrivate = kms.url().replace("http", "ftp");
  private final List<String> properties = new ArrayList<>();
  private final Map<String, String> environment =
      new HashMap<>(
          Map.of(
              "AWS_ACCESS_KEY_ID", "dummy",
              "AWS_SECRET_ACCESS_KEY", "dummy-secret",
              "AWS_REGION", "us-east-2"));

  @TempDir private Path folder;

  AwsEndpointsTest() throws IOException {}

  @BeforeEach
  void isolate() {
    set("aws.disableEc2Metadata", "true");
    set("aws.region", "us-east-2");
    set("aws.configFile", folder.resolve("config").toString());
    set("aws.sharedCredentialsFile", folder.resolve("credentials").toString());
  }

  @AfterEach
  void restore() {
    properties.forEach(System::clearProperty);
    kms.close();
  }

  private void set(String property, String value) {
    properties.add(property);
    System.setProperty(property, value);
  }

  /** Sets the URL in a system property, or in the place of URL in these lines of the profile. */
  private void configure(String way, String url) throws IOException {
    if (way.startsWith("aws.")) {
      set(way, url);
    } else {
      Files.writeString(folder.resolve("config"), "[default]\n" + way.replace("URL", url) + "\n");
    }
  }

  private MasterKeys open() {
    return KeySources.parse("aws-kms:alias/raftkv").open(environment);
  }

  private void assertRefused(String service) {
    String message = failure(() -> open().wrap(new byte[32]));
    assertTrue(message.contains("the endpoint of " + service + " must be a URL with"), message);
    assertEquals(List.of(), kms.requests);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "aws.endpointUrl",
        "aws.endpointUrlKms",
        "endpoint_url = URL",
        "services = own\n[services own]\nkms =\n  endpoint_url = URL"
      })
  void checksTheEndpointOfKmsWhereverItIsSet(String way) throws IOException {
    configure(way, notPrivate);
    assertRefused("KMS");
    configure(way, kms.url());
    open().wrap(new byte[32]);
    assertEquals(1, kms.requests.size());
  }

  @Test
  void checksTheEndpointOfStsOnlyIfARoleNeedsIt() throws IOException {
    environment.put("AWS_ENDPOINT_URL_KMS", kms.url());
    environment.remove("AWS_ACCESS_KEY_ID");
    String keys = "aws_access_key_id = a\naws_secret_access_key = b\nendpoint_url = URL";
    configure(
        "role_arn = r\nsource_profile = own\nendpoint_url = URL\n[profile own]\n" + keys,
        notPrivate);
    assertRefused("STS");
    configure(keys, notPrivate);
    AwsEndpoints.checkSts();
    set("aws.webIdentityTokenFile", folder.resolve("token").toString());
    assertRefused("STS");
    set("aws.accessKeyId", "a");
    set("aws.secretAccessKey", "b");
    open().wrap(new byte[32]);
  }

  @Test
  void sendsNoPlainRequestThroughAProxy() throws IOException {
    try (KmsStandIn proxy = new KmsStandIn();
        VaultStandIn vault = new VaultStandIn(HttpServer.create())) {
      set("http.proxyHost", "127.0.0.1");
      set("http.proxyPort", proxy.url().replaceFirst(".*:", ""));
      set("http.nonProxyHosts", "");
      environment.put("AWS_ENDPOINT_URL_KMS", kms.url());
      environment.put("VAULT_TOKEN", VaultStandIn.TOKEN);
      open().wrap(new byte[32]);
      KeySources.parse("vault:" + vault.url() + "/v1/team/transit/keys/raftkv")
          .open(environment)
          .wrap(new byte[32]);
      assertEquals(List.of(), proxy.requests);
    }
  }
}
