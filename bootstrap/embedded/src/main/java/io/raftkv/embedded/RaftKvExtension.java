package io.raftkv.embedded;

import io.raftkv.client.RaftKvClient;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * The JUnit 5 extension that starts and closes an {@link EmbeddedRaftKv}. On a class or in a static
 * field, it has one store for all tests of the class and its nested classes. On a method or in an
 * instance field, it has a new store for each test.
 *
 * <p>Parameters of the types {@link EmbeddedRaftKv} and {@link RaftKvClient} get the store and its
 * shared client.
 */
@SuppressWarnings("exports") // only users of JUnit use this class, and they require JUnit
public final class RaftKvExtension
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        ParameterResolver {
  private final EmbeddedRaftKv.Builder builder;
  private final ExtensionContext.Namespace namespace = ExtensionContext.Namespace.create(this);
  private volatile @Nullable EmbeddedRaftKv latest;

  /** Creates the extension for one server with its data in memory. */
  public RaftKvExtension() {
    this(EmbeddedRaftKv.builder());
  }

  /** Creates the extension for the store that the builder describes. */
  public RaftKvExtension(EmbeddedRaftKv.Builder builder) {
    this.builder = builder;
  }

  /**
   * Returns the running store. Classes that inherit one static extension and run in parallel must
   * take their store as a parameter instead.
   *
   * @throws IllegalStateException before JUnit has started the store, and after its end
   */
  public EmbeddedRaftKv store() {
    EmbeddedRaftKv store = latest;
    if (store == null) {
      throw new IllegalStateException(
          "no store runs: register this extension by @RegisterExtension, and ask for the store in"
              + " a test or its setup");
    }
    return store;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    var _ = open(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    var _ = open(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    close(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == EmbeddedRaftKv.class || type == RaftKvClient.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    EmbeddedRaftKv store = open(context);
    return parameter.getParameter().getType() == RaftKvClient.class ? store.client() : store;
  }

  /** Returns the store of the context or of one around it. Starts a store if there is none. */
  private EmbeddedRaftKv open(ExtensionContext context) {
    ExtensionContext.Store values = context.getStore(namespace);
    EmbeddedRaftKv store = values.get(this, EmbeddedRaftKv.class);
    if (store == null) {
      store = builder.start();
      values.put(this, store);
      latest = store;
    }
    return store;
  }

  /** Closes the store if it was started for this very context. */
  private void close(ExtensionContext context) {
    EmbeddedRaftKv store = context.getStore(namespace).remove(this, EmbeddedRaftKv.class);
    if (store != null) {
      latest = null;
      store.close();
    }
  }
}
