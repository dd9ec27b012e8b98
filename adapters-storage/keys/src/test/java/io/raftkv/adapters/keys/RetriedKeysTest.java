package io.raftkv.adapters.keys;

import static io.raftkv.adapters.keys.Examples.failure;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.application.port.MasterKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RetriedKeysTest {
  private static final byte[] DATA_KEY = new byte[32];
  private static final String KMS = "aws-kms:alias/raftkv";
  private static final Duration LONG = Duration.ofMinutes(1);

  private final KmsStandIn kms = new KmsStandIn();
  private final VaultStandIn vault = new VaultStandIn(HttpServer.create());
  private final String transit = "vault:" + vault.url() + "/v1/team/transit/keys/raftkv";
  private final List<String> log = new ArrayList<>();
  private final Map<String, String> environment =
      Map.of(
          "AWS_ACCESS_KEY_ID", "dummy",
          "AWS_SECRET_ACCESS_KEY", "dummy-secret",
          "AWS_REGION", "us-east-2",
          "AWS_ENDPOINT_URL_KMS", kms.url(),
          "VAULT_TOKEN", VaultStandIn.TOKEN);

  RetriedKeysTest() throws IOException {}

  @AfterEach
  void stop() {
    kms.close();
    vault.close();
  }

  private MasterKeys open(String sources, Duration limit) {
    MasterKeys keys = KeySources.parse(sources).open(environment);
    return new RetriedKeys(keys, Duration.ofMillis(2), limit, log::add);
  }

  @Test
  void outlastsTheThrottlingOfKms() throws IOException {
    MasterKeys keys = KeySources.parse(KMS).openRetrying(environment, log::add);
    MasterKeys.Wrapped wrapped = keys.wrap(DATA_KEY);
    kms.nextFaults.addAll(Collections.nCopies(2, KmsStandIn.error("ThrottlingException", "")));
    assertArrayEquals(DATA_KEY, keys.unwrap(wrapped).orElseThrow());
    assertEquals(1, log.size());
    assertTrue(log.getFirst().matches(KMS + ": KMS throttles .* retrying in .*"), log::toString);
  }

  @ParameterizedTest
  @ValueSource(ints = {412, 429, 500, 503})
  void outlastsFaultsOfVault(int status) throws IOException {
    vault.nextFaults.addAll(Collections.nCopies(3, VaultStandIn.error(status, "later")));
    open(transit, LONG).wrap(DATA_KEY);
    assertEquals(3, log.size());
  }

  @Test
  void retriesNoRefusal() {
    kms.fault = Optional.of(KmsStandIn.error("AccessDeniedException", ""));
    vault.fault = Optional.of(VaultStandIn.error(403, "permission denied"));
    for (String source : List.of(KMS, transit)) {
      assertTrue(failure(() -> open(source, LONG).wrap(DATA_KEY)).contains("permission denied"));
    }
    assertEquals(List.of(), log);
  }

  @Test
  void givesUpAtTheLimit() {
    stop();
    for (String source : List.of(KMS, transit)) {
      String message = failure(() -> open(source, Duration.ofMillis(100)).wrap(DATA_KEY));
      assertTrue(message.matches(".* is not reachable.*; gave up after attempt \\d+"), message);
    }
  }

  @Test
  void asksTheOtherSourcesBeforeItWaits() throws IOException {
    MasterKeys.Wrapped wrapped = open(transit, LONG).wrap(DATA_KEY);
    try (VaultStandIn sealed = new VaultStandIn(HttpServer.create())) {
      sealed.fault = Optional.of(VaultStandIn.error(503, "Vault is sealed"));
      MasterKeys keys = open(transit.replace(vault.url(), sealed.url()) + "," + transit, LONG);
      assertArrayEquals(DATA_KEY, keys.unwrap(wrapped).orElseThrow());
    }
    assertEquals(List.of(), log);
  }

  @Test
  void anInterruptEndsTheWait() {
    vault.close();
    MasterKeys keys =
        new RetriedKeys(
            KeySources.parse(transit).open(environment),
            Duration.ofHours(1),
            Duration.ofDays(1),
            _ -> Thread.currentThread().interrupt());
    assertEquals(transit + ": the call was interrupted", failure(() -> keys.wrap(DATA_KEY)));
    assertTrue(Thread.interrupted());
  }
}
