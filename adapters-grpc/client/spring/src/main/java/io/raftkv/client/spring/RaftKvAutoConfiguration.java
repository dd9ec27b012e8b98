package io.raftkv.client.spring;

import io.raftkv.client.RaftKvClient;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The beans of the starter: a client, and with Actuator its health indicator. */
@AutoConfiguration
@EnableConfigurationProperties(RaftKvProperties.class)
public final class RaftKvAutoConfiguration {
  private static final String HEALTH_IS_ENABLED =
      "${management.health.raftkv.enabled:${management.health.defaults.enabled:true}}";

  RaftKvAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean
  RaftKvClient raftKvClient(RaftKvProperties properties) {
    return properties.clientBuilder().build();
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
  @ConditionalOnExpression(HEALTH_IS_ENABLED)
  static class HealthOfBoot3 {
    @Bean
    @ConditionalOnMissingBean(name = "raftkvHealthIndicator")
    org.springframework.boot.actuate.health.HealthIndicator raftkvHealthIndicator(
        List<RaftKvClient> clients) {
      return () -> {
        StoreHealth health = StoreHealth.of(clients);
        return org.springframework.boot.actuate.health.Health.status(health.status())
            .withDetails(health.details())
            .build();
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
  @ConditionalOnExpression(HEALTH_IS_ENABLED)
  static class HealthOfBoot4 {
    @Bean
    @ConditionalOnMissingBean(name = "raftkvHealthIndicator")
    org.springframework.boot.health.contributor.HealthIndicator raftkvHealthIndicator(
        List<RaftKvClient> clients) {
      return () -> {
        StoreHealth health = StoreHealth.of(clients);
        return org.springframework.boot.health.contributor.Health.status(health.status())
            .withDetails(health.details())
            .build();
      };
    }
  }
}
