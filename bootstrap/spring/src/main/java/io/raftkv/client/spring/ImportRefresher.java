package io.raftkv.client.spring;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.WatchListener;
import io.raftkv.client.WatchQuery;
import io.raftkv.client.WatchSignal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;

/**
 * Keeps imported properties up to date. With Spring Cloud it asks for a refresh, which also binds
 * beans anew. Otherwise it replaces the properties in the environment.
 */
final class ImportRefresher implements ApplicationListener<ApplicationReadyEvent>, AutoCloseable {
  private static final Log LOG = LogFactory.getLog(ImportRefresher.class);
  private static final String REFRESHER =
      "org.springframework.cloud.context.refresh.ContextRefresher";

  /** The wait for further changes, so that a series of writes causes few refreshes. */
  private static final long GATHER_MILLIS = 200;

  private static final long RETRY_MILLIS = 5_000;

  private final ConfigurableApplicationContext context;
  private final List<Follower> followers = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread created = new Thread(task, "raftkv-import");
            created.setDaemon(true);
            return created;
          });

  ImportRefresher(ConfigurableApplicationContext context) {
    this.context = context;
  }

  private MutablePropertySources sources() {
    return context.getEnvironment().getPropertySources();
  }

  @Override
  public synchronized void onApplicationEvent(ApplicationReadyEvent ready) {
    if (!context.equals(ready.getApplicationContext()) || thread.isShutdown()) {
      return;
    }
    Set<PrefixImport.Prefix> prefixes = new HashSet<>();
    for (PropertySource<?> any : sources()) {
      if (any instanceof ImportedProperties source && prefixes.add(source.prefix())) {
        Follower follower = new Follower(source.prefix());
        followers.add(follower);
        follower.watch();
      }
    }
  }

  /** Returns why imports do not follow their keys, so that their properties may be outdated. */
  List<String> failures() {
    return followers.stream()
        .filter(Follower::isInUse)
        .map(Follower::failure)
        .filter(text -> !text.isEmpty())
        .toList();
  }

  /** Returns what else is amiss with the imports. */
  List<String> warnings() {
    return followers.stream()
        .map(each -> each.isInUse() ? each.warning : each.failure())
        .filter(text -> !text.isEmpty())
        .toList();
  }

  /** The watch of one import. */
  private final class Follower implements WatchListener {
    private final PrefixImport.Prefix prefix;
    private final String name;
    private final RaftKvClient client;
    private final AtomicBoolean isDue = new AtomicBoolean();
    private volatile String watchFailure = "";
    private volatile String readFailure = "";
    private volatile String warning = "";

    Follower(PrefixImport.Prefix prefix) {
      this.prefix = prefix;
      this.name = prefix.sourceName(0);
      this.client = prefix.store().clientBuilder().build();
      if (!isInUse()) {
        readFailure = name + " could not be read yet";
      }
    }

    /** Returns false for an optional import that has never been read. */
    boolean isInUse() {
      return sources().contains(name);
    }

    String failure() {
      return watchFailure.isEmpty() ? readFailure : watchFailure;
    }

    /** The client resumes a watch after an outage. It ends one that the server refuses. */
    @SuppressWarnings("FutureReturnValueIgnored") // the tasks report their own failures
    void watch() {
      client
          .watch(WatchQuery.prefix(prefix.text()).restarting(), this, thread)
          .done()
          .whenComplete(
              (end, failure) -> {
                if (failure != null && !thread.isShutdown()) {
                  watchFailure = name + " is not followed: " + failure.getMessage();
                  thread.schedule(this::watch, RETRY_MILLIS, TimeUnit.MILLISECONDS);
                }
              });
    }

    /** Keys may have changed between the import and the watch. */
    @Override
    public void opened(WatchSignal.Opened opened) {
      watchFailure = "";
      compareAfter(GATHER_MILLIS);
    }

    @Override
    public void changes(WatchSignal.Changes changes) {
      compareAfter(GATHER_MILLIS);
    }

    @Override
    public void initial(WatchSignal.Initial initial) {
      compareAfter(GATHER_MILLIS);
    }

    @Override
    public void compacted(WatchSignal.Compacted compacted) {
      compareAfter(GATHER_MILLIS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task reports its own failure
    private void compareAfter(long millis) {
      if (!thread.isShutdown() && !isDue.getAndSet(true)) {
        thread.schedule(this::compare, millis, TimeUnit.MILLISECONDS);
      }
    }

    private void compare() {
      isDue.set(false);
      try {
        String text = "";
        List<ImportedProperties> now = ImportedProperties.read(prefix, client);
        if (!prefix.isOptional() && now.stream().allMatch(each -> each.getSource().isEmpty())) {
          text = name + " has no keys any more; keeping its properties";
        } else {
          update(now.stream().filter(each -> each.isActive(context.getEnvironment())).toList());
        }
        if (!text.isEmpty() && !text.equals(warning)) {
          LOG.warn(text);
        }
        warning = text;
        readFailure = "";
      } catch (ReflectiveOperationException | RuntimeException e) {
        if (!thread.isShutdown()) {
          readFailure =
              "the properties of "
                  + name
                  + " could not be refreshed: "
                  + NestedExceptionUtils.getMostSpecificCause(e).getMessage();
          LOG.warn(readFailure + "; trying again", e);
          compareAfter(RETRY_MILLIS);
        }
      }
    }

    private void update(List<ImportedProperties> documents) throws ReflectiveOperationException {
      Map<String, Object> wanted = new HashMap<>();
      documents.forEach(each -> wanted.put(each.getName(), each.getSource()));
      Map<String, Object> known = new HashMap<>();
      for (PropertySource<?> any : sources()) {
        if (any instanceof ImportedProperties source && source.prefix().equals(prefix)) {
          known.put(source.getName(), source.getSource());
        }
      }
      if (wanted.equals(known) && readFailure.isEmpty()) {
        return;
      }
      // Spring Cloud replaces sources, but removes none, and may put a new one in the wrong place.
      String below = isInUse() ? name : prefix.unreadName();
      for (ImportedProperties each : documents) {
        if (!sources().contains(each.getName())) {
          sources().addBefore(below, new ImportedProperties(each.getName(), prefix));
        }
        below = each.getName();
      }
      known.keySet().stream()
          .filter(other -> !wanted.containsKey(other))
          .forEach(sources()::remove);
      if (!refreshBySpringCloud()) {
        documents.forEach(each -> sources().replace(each.getName(), each));
      }
    }
  }

  /** Returns false if the application has no such refresh. */
  private boolean refreshBySpringCloud() throws ReflectiveOperationException {
    if (!ClassUtils.isPresent(REFRESHER, context.getClassLoader())) {
      return false;
    }
    Class<?> type = ClassUtils.forName(REFRESHER, context.getClassLoader());
    Object refresher = context.getBeanProvider(type).getIfUnique();
    if (refresher != null) {
      type.getMethod("refresh").invoke(refresher);
    }
    return refresher != null;
  }

  @Override
  public synchronized void close() {
    thread.shutdown();
    followers.forEach(follower -> follower.client.close());
    thread.shutdownNow();
  }
}
