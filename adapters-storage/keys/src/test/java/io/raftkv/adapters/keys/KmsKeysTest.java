package io.raftkv.adapters.keys;

import static io.raftkv.adapters.keys.Examples.failure;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.MasterKeys.Wrapped;
import io.raftkv.testkit.keys.MasterKeysContract;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KmsKeysTest extends MasterKeysContract {
  private final KmsStandIn kms = new KmsStandIn();
  private final Map<String, String> environment =
      new HashMap<>(
          Map.of(
              "AWS_ACCESS_KEY_ID", "dummy",
              "AWS_SECRET_ACCESS_KEY", "dummy-secret",
              "AWS_REGION", "us-east-2",
              "AWS_ENDPOINT_URL_KMS", kms.url()));

  KmsKeysTest() throws IOException {}

  @AfterEach
  void stop() {
    kms.close();
  }

  private MasterKeys open(String key) {
    return KeySources.parse("aws-kms:" + key).open(environment);
  }

  @Override
  protected MasterKeys create() {
    return open("alias/raftkv");
  }

  @Override
  protected MasterKeys createOther() {
    return open(KmsStandIn.SECOND);
  }

  @Override
  protected MasterKeys rotate(MasterKeys keys) {
    kms.aliasTarget = KmsStandIn.SECOND;
    return keys;
  }

  private static void assertWrapFails(MasterKeys keys, String reason) {
    String message = failure(() -> keys.wrap(dataKey(1)));
    assertTrue(message.startsWith(keys.describe() + ": " + reason), message);
  }

  @ParameterizedTest
  @CsvSource({
    "alias/raftkv, us-east-2",
    KmsStandIn.FIRST + ", us-east-2",
    KmsStandIn.ARN + "alias/raftkv, eu-west-1",
    KmsStandIn.ARN + "key/" + KmsStandIn.FIRST + ", eu-west-1"
  })
  void namesTheKeyByItsArnAndPrefersTheRegionOfAnArn(String key, String region) throws IOException {
    MasterKeys keys = open(key);
    Wrapped wrapped = keys.wrap(dataKey(1));
    assertEquals("aws-kms:" + KmsStandIn.ARN + "key/" + KmsStandIn.FIRST, wrapped.masterKey());
    assertArrayEquals(dataKey(1), keys.unwrap(wrapped).orElseThrow());
    String signature = String.valueOf(kms.requests.getLast().getFirst("Authorization"));
    assertTrue(signature.matches(".*Credential=dummy/\\d+/" + region + "/kms/.*"), signature);
  }

  @Test
  void unwrapsByTheReplicaOfAMultiRegionKey() throws IOException {
    Wrapped wrapped = open(KmsStandIn.SECOND).wrap(dataKey(1));
    MasterKeys replica = open("arn:aws:kms:us-west-2:123456789012:key/" + KmsStandIn.SECOND);
    assertArrayEquals(dataKey(1), replica.unwrap(wrapped).orElseThrow());
  }

  @Test
  void sendsTheSessionToken() throws IOException {
    environment.put("AWS_SESSION_TOKEN", "session");
    create().wrap(dataKey(1));
    assertEquals("session", kms.requests.getFirst().getFirst("X-Amz-Security-Token"));
  }

  @Test
  void prefersTheEndpointOfKmsToTheGeneralOne() throws IOException {
    try (KmsStandIn general = new KmsStandIn()) {
      environment.put("AWS_ENDPOINT_URL", general.url());
      create().wrap(dataKey(1));
      assertEquals(List.of(), general.requests);
      environment.remove("AWS_ENDPOINT_URL_KMS");
      create().wrap(dataKey(1));
      assertEquals(1, general.requests.size());
    }
  }

  @Test
  void refusesAnEndpointThatIsNotPrivate() {
    environment.put("AWS_ENDPOINT_URL_KMS", kms.url().replace("http", "ftp"));
    assertWrapFails(create(), "AWS_ENDPOINT_URL_KMS must be a URL with https");
  }

  @ParameterizedTest
  @CsvSource({
    "AccessDeniedException, permission denied; RaftKV needs kms:Encrypt and kms:Decrypt",
    "DisabledException, the key is not enabled",
    "InvalidKeyUsageException, KMS refuses the request"
  })
  void saysWhyKmsRefuses(String code, String reason) {
    kms.fault = Optional.of(KmsStandIn.error(code, "two\\nlines"));
    assertWrapFails(create(), reason + " (" + code + ": two lines)");
  }

  @Test
  void saysThatAKeyIsMissing() {
    assertWrapFails(open("alias/other"), "no such key (NotFoundException: Alias arn:");
  }

  @Test
  void refusesTheAnswersOfOtherServers() {
    kms.fault = Optional.of(new StandIn.Answer(200, "{}"));
    assertWrapFails(create(), "the answer lacks the ciphertext");
  }

  @Test
  void saysThatKmsIsNotReachable() {
    kms.close();
    assertWrapFails(create(), "KMS is not reachable");
  }

  @Test
  void trustsTheCaBundle(@TempDir Path folder) throws IOException {
    TestCa ca = TestCa.named("kms");
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(
        new HttpsConfigurator(ca.context(ca.issue(CertificateSpec.server()))));
    try (KmsStandIn secure = new KmsStandIn(server)) {
      environment.put("AWS_ENDPOINT_URL_KMS", secure.url());
      assertWrapFails(create(), "KMS is not reachable");
      environment.put(
          "AWS_CA_BUNDLE", Files.writeString(folder.resolve("ca"), ca.text()).toString());
      create().wrap(dataKey(1));
      assertEquals(1, secure.requests.size());
    }
  }
}
