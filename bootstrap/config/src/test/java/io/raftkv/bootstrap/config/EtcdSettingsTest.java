package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class EtcdSettingsTest {
  private static Configuration load(String... flags) {
    return assertInstanceOf(
            ConfigOutcome.Run.class, ConfigSource.load(flags, Map.of(), false, "1.2.3"))
        .configuration();
  }

  private static void assertRefused(String reason, String... flags) {
    String outcome = ConfigSource.load(flags, Map.of(), false, "1.2.3").toString();
    assertTrue(outcome.contains(reason), outcome);
  }

  @Test
  void urlsTakeThePlaceOfTheAddress() {
    assertEquals(List.of(), EtcdSettings.clientUrls(load()));
    assertEquals(
        "[https://:1]",
        EtcdSettings.clientUrls(load("--etcd.addr=:1", "--tls.enabled")).toString());
    assertEquals(
        List.of(
            new ListenUrl(true, new HostPort("::1", 2)),
            new ListenUrl(false, new HostPort("localhost", 3))),
        EtcdSettings.clientUrls(
            load(
                "--etcd.addr=:1",
                "--tls.enabled",
                "--etcd.listen-urls=https://[::1]:2, http://localhost:3/")));
  }

  @Test
  void aUrlHasASchemeAndAPortAndNothingElse() {
    for (String url :
        List.of("a:1", "unix://", "http://a", "http://a:1/b", "http://u@a:1", "http://a:1,")) {
      assertRefused("http://host:port", "--etcd.listen-urls=" + url);
    }
  }

  @Test
  void settingsThatCannotWorkAreRefused() {
    assertRefused("set tls.enabled", "--etcd.listen-urls=https://a:1");
    assertRefused("set tls.enabled", "--etcd.addr=:1", "--etcd.metrics-urls=https://a:2");
    assertRefused("set etcd.listen_urls", "--etcd.metrics-urls=http://a:2");
    assertRefused(
        "other addresses", "--etcd.listen-urls=http://a:1", "--etcd.http-urls=http://a:1");
    assertRefused("no client", "--server.enable-http=false", "--server.enable-grpc=false");
  }

  @Test
  void onlyARaisedLimitOfRequestsChangesThePlan() {
    assertEquals(1 << 20, EtcdSettings.plannedRequestBytes(load("--etcd.addr=:1")));
    assertEquals(
        5_000_000, EtcdSettings.plannedRequestBytes(load("--etcd.max-request-bytes=5000000")));
  }

  @Test
  void withoutHttpItsFilesGoToClientsOfEtcd() {
    ConnectionBudget budget =
        ConnectionBudget.of(
            load("--etcd.addr=:1", "--server.enable-http=false", "--server.enable-grpc=false"),
            15_000);
    assertEquals(10_000, budget.grpc());
    assertNull(budget.shortage());
  }
}
