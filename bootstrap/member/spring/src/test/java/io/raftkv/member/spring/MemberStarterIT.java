package io.raftkv.member.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.RaftKvClient;
import io.raftkv.member.MemberHealth;
import io.raftkv.member.RaftKvMember;
import io.raftkv.testkit.LoopbackPort;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

final class MemberStarterIT {
  private static final String KEY = "the-admin-key-of-this-test-and-no-other";

  @TempDir Path directory;

  @EnableAutoConfiguration
  static final class Service {}

  private ConfigurableApplicationContext run(String... properties) {
    return application(properties).run();
  }

  private SpringApplicationBuilder application(String... properties) {
    return new SpringApplicationBuilder(Service.class)
        .properties(
            "raftkv.member.directory=" + directory,
            "raftkv.member.members=a=127.0.0.1:" + LoopbackPort.next())
        .properties(properties);
  }

  @Test
  void propertiesStartAMemberThatEndsWithTheApplication() {
    RaftKvMember member;
    try (ConfigurableApplicationContext context =
        run(
            "raftkv.member.name=a",
            "raftkv.member.memory=64MB",
            "raftkv.member.settings.auth.enabled=true",
            "raftkv.member.settings.auth.admin_key=" + KEY,
            "raftkv.member.settings.auth.jwt-secret=" + "0123456789abcdef".repeat(2),
            "raftkv.api-key=" + KEY)) {
      member = context.getBean(RaftKvMember.class);
      member.ready().join();
      assertEquals(1, context.getBean(RaftKvClient.class).put("a", "1").version());
    }
    assertEquals(MemberHealth.State.CLOSED, member.health().state());
  }

  /** The token of the property is refused, so the member starts only with that of the variable. */
  @Test
  void aVariableGivesTheTokenAndOverridesAProperty() {
    Map<String, Object> variables =
        Map.of("RAFTKV_MEMBER_SETTINGS_RAFT_CLUSTER_TOKEN", "q7VdK2sXb9RwE4nGy6TzHc1MfJ8uLa3P");
    StandardEnvironment environment = new StandardEnvironment();
    String system = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(system, new SystemEnvironmentPropertySource(system, variables));
    String[] properties = {"raftkv.member.name=a", "raftkv.member.settings.raft.cluster_token=x"};
    Throwable refusal = assertThrows(RuntimeException.class, () -> run(properties));
    assertTrue(NestedExceptionUtils.getMostSpecificCause(refusal).toString().contains("guessed"));
    try (ConfigurableApplicationContext context =
        application(properties).environment(environment).run()) {
      context.getBean(RaftKvMember.class).ready().join();
    }
  }

  @Test
  void aFailedMemberBreaksTheLiveness() throws Exception {
    try (ConfigurableApplicationContext context = run("raftkv.member.name=a")) {
      CompletableFuture<Object> state = new CompletableFuture<>();
      context.addApplicationListener(
          event -> {
            if (event instanceof AvailabilityChangeEvent<?> change) {
              state.complete(change.getState());
            }
          });
      Thread own =
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> thread.getName().equals("raftkv-local"))
              .findAny()
              .orElseThrow();
      own.getUncaughtExceptionHandler().uncaughtException(own, new OutOfMemoryError("of a test"));
      assertEquals(LivenessState.BROKEN, state.get(30, SECONDS));
    }
  }

  @Test
  void cachedContextsOfTestsEachHaveATemporaryMember() {
    String[] properties = {
      "raftkv.member.temporary=true", "spring.config.import=optional:raftkv:config/"
    };
    try (ConfigurableApplicationContext one = run(properties);
        ConfigurableApplicationContext two = run(properties)) {
      assertEquals(1, one.getBean(RaftKvClient.class).counter("c").next());
      assertEquals(1, two.getBean(RaftKvClient.class).counter("c").next());
      assertFalse(one.getEnvironment().getPropertySources().toString().contains("raftkv:config/"));
    }
    String why =
        assertThrows(RuntimeException.class, () -> run("spring.config.import=raftkv:config/"))
            .toString();
    assertTrue(why.contains("Spring imports before the member starts"), why);
  }

  @Test
  void anInstanceMayBeAPlainClient() {
    try (ConfigurableApplicationContext context = run("raftkv.member.enabled=false")) {
      assertEquals(Map.of(), context.getBeansOfType(RaftKvMember.class));
      assertEquals(1, context.getBeansOfType(RaftKvClient.class).size());
    }
  }

  @Test
  void aMissingPropertyIsNamed() {
    String why =
        NestedExceptionUtils.getMostSpecificCause(assertThrows(RuntimeException.class, this::run))
            .toString();
    assertTrue(why.contains("raftkv.member.name"), why);
  }
}
