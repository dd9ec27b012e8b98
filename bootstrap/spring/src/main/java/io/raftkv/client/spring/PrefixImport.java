package io.raftkv.client.spring;

import io.raftkv.client.Entry;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.RangeQuery;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.env.MapPropertySource;

/**
 * The handler of {@code spring.config.import=raftkv:PREFIX}. It reads the keys with the prefix, and
 * makes each a property: the rest of the key, with dots for slashes.
 */
final class PrefixImport
    implements ConfigDataLocationResolver<PrefixImport.Prefix>,
        ConfigDataLoader<PrefixImport.Prefix> {
  private static final String SCHEME = "raftkv:";

  private final Log log;

  PrefixImport(DeferredLogFactory logs) {
    log = logs.getLog(PrefixImport.class);
  }

  static final class Prefix extends ConfigDataResource {
    private final String text;
    private final boolean optional;
    private final RaftKvProperties store;

    Prefix(String text, boolean optional, RaftKvProperties store) {
      super(optional);
      this.text = text;
      this.optional = optional;
      this.store = store;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Prefix prefix
          && text.equals(prefix.text)
          && optional == prefix.optional;
    }

    @Override
    public int hashCode() {
      return text.hashCode();
    }

    @Override
    public String toString() {
      return "the prefix " + text + " of " + store;
    }
  }

  /** The properties of a prefix at one moment. */
  static final class Source extends MapPropertySource {
    private final Prefix prefix;

    private Source(Prefix prefix, Map<String, Object> properties) {
      super(SCHEME + prefix.text, properties);
      this.prefix = prefix;
    }

    private static Source read(Prefix prefix, RaftKvClient client) {
      Map<String, Object> properties = new LinkedHashMap<>();
      for (Entry entry : client.stream(RangeQuery.prefix(prefix.text)).toList()) {
        properties.put(
            entry.key().utf8().substring(prefix.text.length()).replace('/', '.'), entry.utf8());
      }
      return new Source(prefix, properties);
    }

    Source readAgain(RaftKvClient client) {
      return read(prefix, client);
    }

    String keyPrefix() {
      return prefix.text;
    }

    RaftKvProperties store() {
      return prefix.store;
    }
  }

  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return location.hasPrefix(SCHEME);
  }

  /** Returns nothing yet, because a profile may still change the endpoints. */
  @Override
  public List<Prefix> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return List.of();
  }

  @Override
  public List<Prefix> resolveProfileSpecific(
      ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
    String given = location.getNonPrefixedValue(SCHEME);
    // Without the slash, config/shop would also import config/shopping.
    String prefix = given.matches("(.*[/.:])?") ? given : given + "/";
    RaftKvProperties store =
        context.getBinder().bindOrCreate(RaftKvProperties.PREFIX, RaftKvProperties.class);
    return List.of(new Prefix(prefix, location.isOptional(), store));
  }

  @Override
  public ConfigData load(ConfigDataLoaderContext context, Prefix prefix) {
    Source source;
    try (RaftKvClient client = prefix.store.clientBuilder().build()) {
      source = Source.read(prefix, client);
    } catch (RaftKvException e) {
      if (!prefix.optional) {
        throw new IllegalStateException("cannot import " + prefix + ": " + e.getMessage(), e);
      }
      log.warn("starting without " + prefix + ": " + e.getMessage());
      throw new ConfigDataResourceNotFoundException(prefix, e);
    }
    if (source.getSource().isEmpty()) {
      throw new ConfigDataResourceNotFoundException(prefix);
    }
    return new ConfigData(List.of(source));
  }
}
