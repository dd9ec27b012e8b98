package io.raftkv.client.spring;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import java.util.List;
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
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;

/**
 * The handler of {@code spring.config.import=raftkv:PREFIX}. It reads the keys with the prefix, and
 * makes each a property.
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
    private final boolean isDisabled;
    private final RaftKvProperties store;
    private final List<String> profiles;

    Prefix(
        String text,
        boolean optional,
        boolean isDisabled,
        RaftKvProperties store,
        List<String> profiles) {
      super(optional);
      this.profiles = profiles;
      this.isDisabled = isDisabled;
      this.text = text;
      this.optional = optional;
      this.store = store;
    }

    String text() {
      return text;
    }

    boolean isOptional() {
      return optional;
    }

    RaftKvProperties store() {
      return store;
    }

    /** Returns the profiles whose folders count. A later one overrides an earlier one. */
    List<String> profiles() {
      return profiles;
    }

    /** Returns the name of a document's property source. The first document has the number 0. */
    String sourceName(int document) {
      return SCHEME + text + (document == 0 ? "" : "#" + document);
    }

    /**
     * Returns the name of the source that stands for keys that could not be read. Under the usual
     * name, a refresh by Spring Cloud during an outage would remove the properties.
     */
    String unreadName() {
      return sourceName(0) + "#unread";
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
    boolean isEnabled =
        context.getBinder().bind("raftkv.import.enabled", Boolean.class).orElse(true);
    if (isEnabled && hasOnlyMember(context.getBinder())) {
      String why =
          "Spring imports before the member starts, and raftkv.endpoints names no other store";
      if (!location.isOptional()) {
        throw new IllegalStateException("cannot import " + location + ": " + why);
      }
      log.warn("starting without " + location + ": " + why);
      isEnabled = false;
    }
    return List.of(
        new Prefix(prefix, location.isOptional(), !isEnabled, store, profiles.getAccepted()));
  }

  /** Returns whether the application has a member, so that the default endpoint is a stranger's. */
  private static boolean hasOnlyMember(Binder properties) {
    Bindable<List<String>> list = Bindable.listOf(String.class);
    return !properties.bind("raftkv.endpoints", list).isBound()
        && properties.bind("raftkv.member.enabled", Boolean.class).orElse(true)
        && (properties.bind("raftkv.member.members", list).isBound()
            || properties.bind("raftkv.member.temporary", Boolean.class).orElse(false));
  }

  @Override
  public ConfigData load(ConfigDataLoaderContext context, Prefix prefix) {
    if (prefix.isDisabled) {
      return ConfigData.EMPTY;
    }
    List<ImportedProperties> documents;
    try (RaftKvClient client = prefix.store.clientBuilder().build()) {
      documents = ImportedProperties.read(prefix, client);
    } catch (RaftKvException e) {
      if (!prefix.optional) {
        throw new IllegalStateException("cannot import " + prefix + ": " + e.getMessage(), e);
      }
      log.warn("starting without " + prefix + ": " + e.getMessage());
      return new ConfigData(List.of(new ImportedProperties(prefix.unreadName(), prefix)));
    }
    if (!prefix.optional && documents.stream().allMatch(each -> each.getSource().isEmpty())) {
      throw new ConfigDataResourceNotFoundException(prefix);
    }
    // Spring has chosen the profiles by now, and would refuse a spring.profiles.active.
    return new ConfigData(documents, ConfigData.Option.IGNORE_PROFILES);
  }
}
