package io.raftkv.adapters.keys;

import static io.raftkv.adapters.keys.Examples.failure;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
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

final class VaultKeysTest extends MasterKeysContract {
  private static final String PATH = "/v1/team/transit/keys/raftkv";

  private final VaultStandIn vault = new VaultStandIn(HttpServer.create());
  private final Map<String, String> environment =
      new HashMap<>(Map.of("VAULT_TOKEN", VaultStandIn.TOKEN));

  @TempDir Path folder;

  VaultKeysTest() throws IOException {}

  @AfterEach
  void stop() {
    vault.close();
  }

  private MasterKeys open(String url) {
    return KeySources.parse("vault:" + url).open(environment);
  }

  @Override
  protected MasterKeys create() {
    return open(vault.url() + PATH);
  }

  @Override
  protected MasterKeys createOther() {
    return open(vault.url() + PATH + "2");
  }

  @Override
  protected MasterKeys rotate(MasterKeys keys) {
    vault.version.incrementAndGet();
    return keys;
  }

  private static void assertWrapFails(MasterKeys keys, String reason) {
    String message = failure(() -> keys.wrap(dataKey(1)));
    assertTrue(message.startsWith(keys.describe() + ": " + reason), message);
    assertFalse(message.contains(VaultStandIn.TOKEN), message);
  }

  @Test
  void namesMountKeyAndVersion() throws IOException {
    vault.version.set(3);
    assertEquals("vault:team/transit/raftkv:v3", create().wrap(dataKey(1)).masterKey());
  }

  @Test
  void sendsTheNamespace() throws IOException {
    environment.put("VAULT_NAMESPACE", "admin/team");
    create().wrap(dataKey(1));
    assertEquals("admin/team", vault.requests.getFirst().getFirst("X-Vault-Namespace"));
  }

  @Test
  void readsTheTokenFileAtEveryCall() throws IOException {
    Path file = Files.writeString(folder.resolve("token"), VaultStandIn.TOKEN + "\n");
    environment.put("VAULT_TOKEN", "");
    environment.put("VAULT_TOKEN_FILE", file.toString());
    MasterKeys keys = create();
    Wrapped wrapped = keys.wrap(dataKey(1));
    vault.token = "renewed";
    assertWrapFails(keys, "permission denied: the token is invalid or has expired");
    Files.writeString(file, "renewed");
    assertArrayEquals(dataKey(1), keys.unwrap(wrapped).orElseThrow());
  }

  @Test
  void sendsNothingWithoutAValidToken() throws IOException {
    environment.put("VAULT_TOKEN", VaultStandIn.TOKEN + "\nmore");
    assertWrapFails(create(), "VAULT_TOKEN must be one token");
    environment.clear();
    assertWrapFails(create(), "no token; set VAULT_TOKEN or VAULT_TOKEN_FILE");
    environment.put("VAULT_TOKEN_FILE", VaultStandIn.TOKEN);
    assertWrapFails(create(), "VAULT_TOKEN_FILE must name a file");
    assertEquals(List.of(), vault.requests);
    environment.put("VAULT_TOKEN", VaultStandIn.TOKEN);
    create().wrap(dataKey(1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "503 | Vault is sealed | Vault is sealed",
        "400 | encryption key not found | no such key",
        "404 | no handler for route x | no such key: no engine is mounted at team/transit",
        "500 | not\\n" + VaultStandIn.TOKEN + " | Vault answers with status 500: not ***"
      })
  void saysWhyVaultRefuses(int status, String error, String reason) {
    vault.fault = Optional.of(VaultStandIn.error(status, error));
    assertWrapFails(create(), reason);
  }

  @Test
  void namesTheMissingPermission() {
    assertWrapFails(
        createOther(),
        "permission denied: the token needs \"update\" on team/transit/encrypt/raftkv2");
  }

  @Test
  void saysThatAVersionIsTooOld() throws IOException {
    MasterKeys keys = create();
    Wrapped wrapped = keys.wrap(dataKey(1));
    vault.minDecryptionVersion = vault.version.incrementAndGet();
    assertTrue(failure(() -> keys.unwrap(wrapped)).contains("the key's version is too old"));
    vault.minDecryptionVersion = 1;
    assertArrayEquals(dataKey(1), keys.unwrap(wrapped).orElseThrow());
  }

  @Test
  void saysThatVaultIsNotReachable() {
    MasterKeys keys = create();
    vault.close();
    assertWrapFails(keys, "Vault is not reachable");
  }

  @Test
  void refusesTheAnswersOfOtherServers() {
    vault.fault = Optional.of(new StandIn.Answer(200, "<html>Welcome</html>"));
    assertWrapFails(create(), "the answer is not from Vault's Transit engine");
    vault.fault = Optional.of(new StandIn.Answer(200, " ".repeat(100_000)));
    assertWrapFails(create(), "Vault sent no valid answer");
  }

  @Test
  void followsNoRedirect() throws IOException {
    try (VaultStandIn other = new VaultStandIn(HttpServer.create())) {
      vault.fault = Optional.of(new StandIn.Answer(307, other.url() + PATH));
      assertWrapFails(create(), "Vault redirects the request");
      assertEquals(List.of(), other.requests);
      open(other.url() + PATH).wrap(dataKey(1));
    }
  }

  @Test
  void trustsOnlyTheGivenCas() throws IOException {
    TestCa authContext = TestCa.named("vault");
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(
        new HttpsConfigurator(authContext.context(authContext.issue(CertificateSpec.server()))));
    Path file = folder.resolve("ca.pem");
    try (VaultStandIn secure = new VaultStandIn(server)) {
      assertWrapFails(open(secure.url() + PATH), "TLS with Vault failed");
      environment.put("VAULT_CACERT", file.toString());
      MasterKeys keys = open(secure.url() + PATH);
      Files.writeString(file, "");
      assertWrapFails(keys, "the VAULT_CACERT file " + file + " must contain certificates");
      String stranger = TestCa.named("stranger").text();
      Files.writeString(file, stranger);
      assertWrapFails(keys, "TLS with Vault failed");
      assertEquals(
          IOException.class,
          assertThrows(IOException.class, () -> keys.wrap(dataKey(1))).getClass(),
          "not transient");
      assertEquals(List.of(), secure.requests);
      Files.writeString(file, stranger + authContext.text());
      assertArrayEquals(dataKey(1), keys.unwrap(keys.wrap(dataKey(1))).orElseThrow());
    }
  }
}
