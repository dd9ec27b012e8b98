package io.raftkv.client.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.testing.FakeRaftKv;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.DefaultBootstrapContext;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.logging.DeferredLog;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

final class StarterTest {
  private final FakeRaftKv store = FakeRaftKv.start();
  @TempDir Path directory;

  @ImportAutoConfiguration(RaftKvAutoConfiguration.class)
  static class Application {}

  @AfterEach
  void closeTheStore() {
    store.close();
  }

  @ConfigurationProperties("pool")
  static class Pool {
    private volatile int size;

    public void setSize(int size) {
      this.size = size;
    }
  }

  @ImportAutoConfiguration({
    RaftKvAutoConfiguration.class,
    RefreshAutoConfiguration.class,
    ConfigurationPropertiesRebinderAutoConfiguration.class
  })
  @EnableConfigurationProperties(Pool.class)
  static class CloudApplication {}

  @ImportAutoConfiguration(RaftKvAutoConfiguration.class)
  static class MeasuredApplication {
    /** Like the binders of an application, this needs the client before the registry exists. */
    @Bean
    MeterRegistry registry(RaftKvClient client) {
      return new SimpleMeterRegistry();
    }
  }

  private ConfigurableApplicationContext start(String... properties) throws IOException {
    return start(Application.class, properties);
  }

  private ConfigurableApplicationContext start(Class<?> application, String... properties)
      throws IOException {
    Files.writeString(
        directory.resolve("application.properties"),
        "raftkv.endpoints=" + store.endpoint() + "\n" + String.join("\n", properties));
    return SpringApplication.run(application, "--spring.config.location=" + directory.toUri());
  }

  private void put(String key, String value) {
    try (RaftKvClient client = store.clientBuilder().build()) {
      client.put(key, value);
    }
  }

  private void assertRefused(String text, String... properties) {
    String message =
        assertThrows(RuntimeException.class, () -> start(properties).close()).toString();
    assertTrue(message.contains(text), message);
  }

  @Test
  void theClientComesFromThePropertiesAndEndsWithTheContext() throws IOException {
    put("k", "v");
    RaftKvClient client;
    try (var context = start("raftkv.api-key=secret", "raftkv.token=")) {
      client = context.getBean(RaftKvClient.class);
      assertEquals("v", client.get("k").orElseThrow().utf8());
      assertFalse(context.getBean(RaftKvProperties.class).toString().contains("secret"));
    }
    assertEquals(
        "client_closed", assertThrows(RaftKvException.class, () -> client.get("k")).code());
  }

  @Test
  void anImportedActiveProfileStopsNoStart() throws IOException {
    put("config/shop/spring/profiles/active", "dev");
    put("config/shop/colour", "blue");
    try (var context = start("spring.config.import=raftkv:config/shop/")) {
      assertEquals("blue", context.getEnvironment().getProperty("colour"));
      assertEquals(List.of(), List.of(context.getEnvironment().getActiveProfiles()));
    }
  }

  @Test
  void keysBecomePropertiesThatOverrideTheImportingFile() throws IOException {
    put("config/shop/db/url", "größe");
    put("config/shop/pool.size", "7");
    put("config/shopping/other", "no");
    put("config/later/pool.size", "8");
    try (var context =
        start("spring.config.import=raftkv:config/shop,raftkv:config/later/", "db.url=local")) {
      assertEquals("größe", context.getEnvironment().getProperty("db.url"));
      assertEquals("8", context.getEnvironment().getProperty("pool.size"));
      assertNull(context.getEnvironment().getProperty("ping.other"));
    }
  }

  @Test
  void aProfileChoosesTheStoreOfAnImport() throws IOException {
    put("app/colour", "blue");
    try (var context =
        start(
            "raftkv.endpoints=in-process:none",
            "spring.profiles.active=prod",
            "spring.config.import=raftkv:app/",
            "#---",
            "spring.config.activate.on-profile=prod",
            "raftkv.endpoints=" + store.endpoint())) {
      assertEquals("blue", context.getEnvironment().getProperty("colour"));
    }
  }

  @Test
  void anImportFromOtherEndpointsThanThoseOfTheProfileStopsTheStart() throws IOException {
    put("app/colour", "of development");
    Path file = directory.resolve("application-prod.properties");
    Files.writeString(file, "raftkv.endpoints=in-process:prod");
    String prod = "spring.profiles.active=prod";
    assertRefused("raftkv.endpoints to in-process:prod", prod, "spring.config.import=raftkv:app/");

    Files.writeString(
        file, "spring.config.import=raftkv:app/\nraftkv.endpoints=" + store.endpoint());
    start(prod, "raftkv.endpoints=in-process:development").close();
  }

  @Test
  void anImportMayNameTheEndpointsOfTheClient() throws IOException {
    put("app/raftkv/endpoints", "in-process:other");
    try (var context = start("spring.config.import=raftkv:app/")) {
      assertEquals(
          List.of("in-process:other"), context.getBean(RaftKvProperties.class).endpoints());
    }
  }

  @Test
  void onlyAnOptionalImportMayFindNoKeysOrNoServer() throws IOException {
    String away = "raftkv.endpoints=in-process:none\nraftkv.deadline=1s";
    assertRefused("the prefix app/ of RaftKV at", "spring.config.import=raftkv:app");
    assertRefused("cannot import the prefix app/", "spring.config.import=raftkv:app", away);
    start("spring.config.import=optional:raftkv:app").close();
    start("spring.config.import=optional:raftkv:app", away).close();
    start(
            "spring.config.import=optional:raftkv:app",
            away,
            "raftkv.username=shop",
            "raftkv.password=secret")
        .close();
  }

  @Test
  void wrongPropertiesStopTheStart() {
    assertRefused("not a host:port", "raftkv.endpoints=http://n1");
    assertRefused("one API key, one token or one login", "raftkv.token=a", "raftkv.api-key=b");
    assertRefused("the password is empty", "raftkv.username=shop");
    assertRefused("raftkv.tls.key", "raftkv.tls.cert=client.pem");
    assertRefused("class path resource [ca.pem]", "raftkv.tls.ca-cert=classpath:ca.pem");
    assertRefused("absent.pem", "raftkv.endpoints=127.0.0.1:1", "raftkv.tls.ca-cert=absent.pem");
  }

  @Test
  void healthFollowsTheStoreUnlessItIsDisabled() throws IOException {
    try (var context = start("management.health.defaults.enabled=off")) {
      assertFalse(context.containsBean("raftkvHealthIndicator"));
    }
    try (var context = start()) {
      HealthIndicator indicator = context.getBean(HealthIndicator.class);
      assertEquals(Status.UP, indicator.health().getStatus());
      context.getBean(RaftKvClient.class).close();
      assertEquals(Status.DOWN, indicator.health().getStatus());
    }
  }

  @Test
  void anOptionalImportWarnsIfNoServerAnswers() {
    List<String> warnings = new ArrayList<>();
    DeferredLog log =
        new DeferredLog() {
          @Override
          public void warn(Object message) {
            warnings.add(message.toString());
          }
        };
    RaftKvProperties away =
        new Binder(
                new MapConfigurationPropertySource(
                    Map.of(
                        "raftkv.endpoints",
                        "in-process:none",
                        "raftkv.deadline",
                        "100ms",
                        "raftkv.api-key",
                        "secret")))
            .bindOrCreate(RaftKvProperties.PREFIX, RaftKvProperties.class);
    PrefixImport.Prefix prefix = new PrefixImport.Prefix("app/", true, false, away, List.of());
    new PrefixImport(target -> log).load(DefaultBootstrapContext::new, prefix);
    assertLinesMatch(
        List.of("starting without the prefix app/ of RaftKV at .*in-process:none.*: .+"), warnings);
    assertFalse(warnings.toString().contains("secret"));
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + 20_000_000_000L;
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "the properties do not follow");
      LockSupport.parkNanos(5_000_000);
    }
  }

  @Test
  void theEnvironmentFollowsTheKeysAlsoAcrossALostHistory() throws IOException {
    put("app/pool/size", "7");
    try (var context = start("spring.config.import=raftkv:app/")) {
      put("app/pool/size", "8");
      await(() -> "8".equals(context.getEnvironment().getProperty("pool.size")));
      store.refuseWatches(true);
      store.cutWatches();
      put("app/colour", "blue");
      put("other", "");
      store.compact(store.revision());
      store.refuseWatches(false);
      await(() -> "blue".equals(context.getEnvironment().getProperty("colour")));
    }
  }

  @Test
  void springCloudBindsItsBeansAnewAtEachChange() throws IOException {
    put("app/pool/size", "7");
    try (var context = start(CloudApplication.class, "spring.config.import=raftkv:app/")) {
      assertEquals(7, context.getBean(Pool.class).size);
      for (int size : List.of(8, 9)) {
        put("app/pool/size", Integer.toString(size));
        await(() -> context.getBean(Pool.class).size == size);
      }
    }
    try (var context = start("raftkv.refresh=false")) {
      assertFalse(context.containsBean("raftKvImportRefresher"));
    }
  }

  private void delete(String prefix) {
    try (RaftKvClient client = store.clientBuilder().build()) {
      client.deletePrefix(prefix);
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Application.class, CloudApplication.class})
  void optionalPrefixesAndProfileDocumentsComeAndGo(Class<?> application) throws IOException {
    put("app/colour", "blue");
    try (var context =
        start(
            application,
            "spring.profiles.active=prod",
            "spring.config.import=raftkv:app/,optional:raftkv:today/")) {
      Consumer<String> becomes =
          colour -> await(() -> colour.equals(context.getEnvironment().getProperty("colour")));
      put("app/#1/spring/config/activate/on-profile", "prod | test");
      put("app/#1/colour", "gold");
      put("app/#2/spring.config.activate.on-profile", "!prod");
      put("app/#2/colour", "grey");
      becomes.accept("gold");
      put("today/colour", "red");
      becomes.accept("red");
      delete("today/");
      becomes.accept("gold");
      delete("app/#1/");
      becomes.accept("blue");
    }
  }

  @Test
  void healthTellsOfAnEmptiedPrefixAndOfTwoKeysForOneProperty() throws IOException {
    put("app/shop/colour", "blue");
    try (var context = start("spring.config.import=raftkv:app/")) {
      HealthIndicator indicator = context.getBean(HealthIndicator.class);
      put("app/shop.colour", "red");
      await(() -> indicator.health().toString().contains("are one property"));
      assertRefused("are one property", "spring.config.import=raftkv:app/");
      delete("app/");
      await(() -> indicator.health().toString().contains("has no keys any more"));
      assertEquals("blue", context.getEnvironment().getProperty("shop.colour"));
      assertEquals(Status.UP, indicator.health().getStatus());
      put("app/#1/spring.config.activate.on-profile", "(");
      await(() -> indicator.health().getStatus().equals(Status.DOWN));
      put("app/#1/spring.config.activate.on-profile", "prod");
      await(() -> indicator.health().getStatus().equals(Status.UP));
    }
  }

  @Test
  void namesWithDotsForAllSlashesStillWorkAndATestCanSwitchTheImportOff() throws IOException {
    put("app/admins/0", "ann");
    try (var context = start("spring.config.import=raftkv:app/")) {
      assertEquals(
          "ann ann", context.getEnvironment().resolvePlaceholders("${admins.0} ${admins[0]}"));
    }
    start("spring.config.import=raftkv:none/", "raftkv.import.enabled=false").close();
  }

  @Test
  void theCallsOfTheClientReachTheRegistry() throws IOException {
    try (var context = start(MeasuredApplication.class)) {
      context.getBean(RaftKvClient.class).put("k", "v");
      MeterRegistry registry = context.getBean(MeterRegistry.class);
      await(() -> registry.get("raftkv.client.calls").timer().count() == 1);
    }
  }

  private static RaftKvProperties bound(Map<String, String> properties) {
    return new Binder(new MapConfigurationPropertySource(properties))
        .bindOrCreate(RaftKvProperties.PREFIX, RaftKvProperties.class);
  }

  @Test
  void theVariablesOfKvcliGiveWayToTheCredentialsOfTheApplication() {
    Map<String, String> kvcli = Map.of("RAFTKV_TOKEN", "t", "RAFTKV_API_KEY", "k");
    for (Map<String, String> properties :
        List.of(
            Map.of("raftkv.token", "t", "raftkv.api-key", "own"),
            Map.of("raftkv.token", "own", "raftkv.api-key", "k"),
            Map.of("raftkv.token", "t", "raftkv.username", "u", "raftkv.password", "p"))) {
      assertThrows(
          IllegalArgumentException.class, () -> bound(properties).clientBuilder(Map.of()).build());
      bound(properties).clientBuilder(kvcli).build().close();
    }
  }

  @Test
  void noVariableOfKvcliAndNoCertificateReplacesAnEmptyCredential() {
    for (Map<String, String> properties :
        List.of(
            Map.of("raftkv.token", "", "raftkv.api-key", "k"),
            Map.of("raftkv.username", "", "raftkv.api-key", "k"),
            Map.of("raftkv.token", "", "raftkv.tls.cert", "c.pem", "raftkv.tls.key", "k.pem"))) {
      var refused =
          assertThrows(
              IllegalArgumentException.class,
              () -> bound(properties).clientBuilder(Map.of("RAFTKV_API_KEY", "k")));
      assertTrue(String.valueOf(refused.getMessage()).contains("is empty"), refused::toString);
    }
    var both =
        bound(Map.of("raftkv.token", "t", "raftkv.api-key", "k"))
            .clientBuilder(Map.of("RAFTKV_TOKEN", "t", "RAFTKV_API_KEY", "k"));
    assertThrows(IllegalArgumentException.class, both::build);
  }

  @Test
  void aCertificateMayLieInAJar() throws IOException {
    Path jar = directory.resolve("app.jar");
    try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new JarEntry("packed.pem"));
      out.write('x');
    }
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    try (var packed = new URLClassLoader(new URL[] {jar.toUri().toURL()}, before)) {
      thread.setContextClassLoader(packed);
      var tls = bound(Map.of("raftkv.tls.ca-cert", "classpath:packed.pem")).tls().options();
      assertEquals("x", Files.readString(tls.orElseThrow().authorities().orElseThrow()));
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
