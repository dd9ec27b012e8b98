package io.raftkv.client.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.client.ClientObserver;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvClientBuilder;
import io.raftkv.client.micrometer.MicrometerObserver;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * The beans of the starter: a client, its metrics and health indicator, and the refresh of imports.
 */
@AutoConfiguration
@EnableConfigurationProperties(RaftKvProperties.class)
public final class RaftKvAutoConfiguration {
  /** Actuator's own condition has another package in each version of Spring Boot. */
  static final class HealthIsEnabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata bean) {
      Environment properties = context.getEnvironment();
      boolean all =
          properties.getProperty("management.health.defaults.enabled", Boolean.class, true);
      return properties.getProperty("management.health.raftkv.enabled", Boolean.class, all);
    }
  }

  RaftKvAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean
  RaftKvClient raftKvClient(RaftKvProperties properties, ObjectProvider<ClientObserver> observers) {
    RaftKvClientBuilder builder = properties.clientBuilder();
    observers.ifUnique(builder::observer);
    return builder.build();
  }

  @Bean
  @ConditionalOnProperty(name = "raftkv.refresh", matchIfMissing = true)
  ImportRefresher raftKvImportRefresher(ConfigurableApplicationContext context) {
    return new ImportRefresher(context);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
  static class Metrics {
    private final CompositeMeterRegistry meters = new CompositeMeterRegistry();

    @Bean
    @ConditionalOnMissingBean
    ClientObserver raftKvObserver() {
      return new MicrometerObserver(meters);
    }

    /** The registry comes last, because the application's own meters may need the client. */
    @Bean
    SmartInitializingSingleton raftKvMeters(ObjectProvider<MeterRegistry> registries) {
      return () -> registries.ifUnique(meters::add);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
  @Conditional(HealthIsEnabled.class)
  static class HealthOfBoot3 {
    @Bean
    @ConditionalOnMissingBean(name = "raftkvHealthIndicator")
    org.springframework.boot.actuate.health.HealthIndicator raftkvHealthIndicator(
        List<RaftKvClient> clients, ObjectProvider<ImportRefresher> imports) {
      return () -> {
        StoreHealth health = StoreHealth.of(clients, imports.getIfAvailable());
        return org.springframework.boot.actuate.health.Health.status(health.status())
            .withDetails(health.details())
            .build();
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
  @Conditional(HealthIsEnabled.class)
  static class HealthOfBoot4 {
    @Bean
    @ConditionalOnMissingBean(name = "raftkvHealthIndicator")
    org.springframework.boot.health.contributor.HealthIndicator raftkvHealthIndicator(
        List<RaftKvClient> clients, ObjectProvider<ImportRefresher> imports) {
      return () -> {
        StoreHealth health = StoreHealth.of(clients, imports.getIfAvailable());
        return org.springframework.boot.health.contributor.Health.status(health.status())
            .withDetails(health.details())
            .build();
      };
    }
  }
}
