package io.raftkv.member.spring;

import io.raftkv.client.ClientObserver;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvClientBuilder;
import io.raftkv.client.spring.RaftKvAutoConfiguration;
import io.raftkv.client.spring.RaftKvProperties;
import io.raftkv.member.MemberMetrics;
import io.raftkv.member.RaftKvMember;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * The beans of a member: the member, a client that calls it, and its metrics. The client's starter
 * adds the health indicator. Spring closes the member after all beans that use it.
 */
@AutoConfiguration(before = RaftKvAutoConfiguration.class)
@ConditionalOnProperty(name = "raftkv.member.enabled", matchIfMissing = true)
@EnableConfigurationProperties({MemberProperties.class, RaftKvProperties.class})
public final class MemberAutoConfiguration {
  MemberAutoConfiguration() {}

  /** The other members need this one, even if no bean of this instance does. */
  @Bean
  @Lazy(false)
  @ConditionalOnMissingBean
  RaftKvMember raftKvMember(MemberProperties properties) {
    RaftKvMember member = properties.builder().start();
    if (properties.temporary()) {
      member.ready().join(); // it needs no other instance
    }
    return member;
  }

  @Bean
  @ConditionalOnMissingBean
  RaftKvClient raftKvClient(
      RaftKvMember member, RaftKvProperties properties, ObjectProvider<ClientObserver> observers) {
    RaftKvClientBuilder builder = member.clientBuilder(properties.clientBuilder());
    observers.ifUnique(builder::observer);
    return builder.build();
  }

  /** Waits for the application's start, which would overwrite an earlier state of its liveness. */
  @Bean
  ApplicationListener<ApplicationReadyEvent> raftKvMemberLiveness(RaftKvMember member) {
    return ready -> {
      var _ =
          member
              .failure()
              .thenAccept(
                  why ->
                      AvailabilityChangeEvent.publish(
                          ready.getApplicationContext(), why, LivenessState.BROKEN));
    };
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
  static class Metrics {
    @Bean
    @ConditionalOnMissingBean
    MemberMetrics raftKvMemberMetrics(RaftKvMember member) {
      return new MemberMetrics(member);
    }
  }
}
