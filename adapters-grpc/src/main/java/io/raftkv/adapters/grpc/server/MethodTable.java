package io.raftkv.adapters.grpc.server;

import io.grpc.MethodDescriptor;
import io.raftkv.domain.access.Action;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The methods of a gRPC API, by their full names: which action each needs, and which may take long.
 * Immutable.
 */
public final class MethodTable {
  private final Map<String, Action> actions;
  private final Set<String> requestStreams;
  private final String login;
  private final Set<String> longLived;
  private final Set<String> vital;
  private final Set<String> carriers;

  private MethodTable(Builder builder) {
    actions = Map.copyOf(builder.actions);
    requestStreams = Set.copyOf(builder.requestStreams);
    login = builder.login;
    vital = Set.copyOf(builder.vital);
    carriers = Set.copyOf(builder.carriers);
    longLived = Set.copyOf(builder.longLived);
  }

  /** Returns the action that a method needs; null if the method is open or unknown. */
  public @Nullable Action action(String method) {
    return actions.get(method);
  }

  /** Returns whether the method's handler authorizes the caller itself, at each message. */
  public boolean isRequestStream(String method) {
    return requestStreams.contains(method);
  }

  /** Returns whether the method is for callers without credentials. */
  public boolean isOpen(String method) {
    return login.equals(method);
  }

  /** Returns whether the method's calls may take long without being slow. */
  boolean isLongLived(String method) {
    return longLived.contains(method);
  }

  /** Returns whether the method keeps something alive, so that no rate limit may refuse it. */
  boolean isVital(String method) {
    return vital.contains(method) || isCarrier(method);
  }

  /**
   * Returns whether the method carries other calls, which limits and metrics count in its place.
   */
  public boolean isCarrier(String method) {
    return carriers.contains(method);
  }

  /** Collects the rows of a table. For one thread. */
  public static final class Builder {
    private final Map<String, Action> actions = new HashMap<>();
    private final Set<String> requestStreams = new HashSet<>();
    private final String login;
    private final Set<String> longLived = new HashSet<>();
    private final Set<String> vital = new HashSet<>();
    private final Set<String> carriers = new HashSet<>();

    /** Starts a table in which only the method for logging in needs no credentials. */
    public Builder(MethodDescriptor<?, ?> login) {
      this.login = login.getFullMethodName();
    }

    /**
     * Adds methods with one request.
     *
     * @throws IllegalArgumentException for a stream of requests, since nothing would authorize its
     *     later messages
     */
    public void require(Action action, MethodDescriptor<?, ?>... methods) {
      for (MethodDescriptor<?, ?> method : methods) {
        if (!method.getType().clientSendsOneMessage()) {
          throw new IllegalArgumentException(
              method + ": the handler of a stream must authorize each of its requests");
        }
        actions.put(method.getFullMethodName(), action);
      }
    }

    /** Adds a stream of requests, whose handler must authorize the caller at each message. */
    public void requireAtEachMessage(Action action, MethodDescriptor<?, ?> method) {
      actions.put(method.getFullMethodName(), action);
      requestStreams.add(method.getFullMethodName());
    }

    /** Marks methods whose calls may take long without being slow. */
    public void longLived(MethodDescriptor<?, ?>... methods) {
      for (MethodDescriptor<?, ?> method : methods) {
        longLived.add(method.getFullMethodName());
      }
    }

    /** Marks methods that keep something alive. */
    public void vital(MethodDescriptor<?, ?>... methods) {
      for (MethodDescriptor<?, ?> method : methods) {
        vital.add(method.getFullMethodName());
      }
    }

    /** Marks methods that carry other calls. */
    public void carriers(MethodDescriptor<?, ?>... methods) {
      for (MethodDescriptor<?, ?> method : methods) {
        carriers.add(method.getFullMethodName());
      }
    }

    /** Returns a table of the rows so far. */
    public MethodTable build() {
      return new MethodTable(this);
    }
  }
}
