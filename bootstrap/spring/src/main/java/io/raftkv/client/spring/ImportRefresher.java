package io.raftkv.client.spring;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.WatchListener;
import io.raftkv.client.WatchQuery;
import io.raftkv.client.WatchSignal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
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
  private final List<RaftKvClient> clients = new ArrayList<>(); // guarded by this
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
    for (PropertySource<?> any : sources()) {
      if (any instanceof PrefixImport.Source source) {
        RaftKvClient client = source.store().clientBuilder().build();
        clients.add(client);
        WatchQuery query = WatchQuery.prefix(source.keyPrefix()).restarting();
        client.watch(query, new Follower(source.getName(), client), thread);
      }
    }
  }

  /** The watch of one import. */
  private final class Follower implements WatchListener {
    private final String name;
    private final RaftKvClient client;
    private final AtomicBoolean isDue = new AtomicBoolean();

    Follower(String name, RaftKvClient client) {
      this.name = name;
      this.client = client;
    }

    /** Keys may have changed between the import and the watch. */
    @Override
    public void opened(WatchSignal.Opened opened) {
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

    @SuppressWarnings("FutureReturnValueIgnored") // the task reports its own failure
    private void compareAfter(long millis) {
      if (!thread.isShutdown() && !isDue.getAndSet(true)) {
        thread.schedule(this::compare, millis, TimeUnit.MILLISECONDS);
      }
    }

    private void compare() {
      isDue.set(false);
      try {
        if (sources().get(name) instanceof PrefixImport.Source known) {
          PrefixImport.Source now = known.readAgain(client);
          if (now.getSource().isEmpty()) {
            LOG.warn(name + " has no keys any more; keeping its properties");
          } else if (!now.getSource().equals(known.getSource()) && !refreshBySpringCloud()) {
            sources().replace(name, now);
          }
        }
      } catch (ReflectiveOperationException | RuntimeException e) {
        if (!thread.isShutdown()) {
          LOG.warn("the properties of " + name + " could not be refreshed; trying again", e);
          compareAfter(RETRY_MILLIS);
        }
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
    clients.forEach(RaftKvClient::close);
    thread.shutdownNow();
  }
}
