package io.raftkv.client.spring;

import java.util.List;
import java.util.Set;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Stops an application that has imported from other endpoints than its files name. Spring imports
 * before it reads a profile's file, so production could run with the properties of development.
 */
final class ImportCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {
  @Override
  public void onApplicationEvent(ApplicationEnvironmentPreparedEvent prepared) {
    MutablePropertySources all = prepared.getEnvironment().getPropertySources();
    for (PropertySource<?> any : all) {
      if (any instanceof ImportedProperties imported) {
        List<String> used = imported.prefix().store().endpoints();
        List<String> named = ownEndpoints(all, used);
        if (!Set.copyOf(named).equals(Set.copyOf(used))) {
          throw new IllegalStateException(
              "the application imports "
                  + imported.prefix()
                  + ", but a file that Spring reads later sets raftkv.endpoints to "
                  + String.join(",", named)
                  + "; move spring.config.import into that file, or the endpoints into the importing file");
        }
      }
    }
  }

  /** Leaves out the imported properties, by which one store may name another on purpose. */
  private static List<String> ownEndpoints(MutablePropertySources all, List<String> otherwise) {
    List<PropertySource<?>> own =
        all.stream().filter(source -> !(source instanceof ImportedProperties)).toList();
    return new Binder(
            ConfigurationPropertySources.from(own), new PropertySourcesPlaceholdersResolver(all))
        .bind(RaftKvProperties.PREFIX + ".endpoints", Bindable.listOf(String.class))
        .orElse(otherwise);
  }
}
