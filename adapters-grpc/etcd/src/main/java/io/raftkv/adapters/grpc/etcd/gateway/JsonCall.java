package io.raftkv.adapters.grpc.etcd.gateway;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.raftkv.adapters.grpc.server.InternalErrors;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A call to etcd's JSON gateway, whose messages are JSON over HTTP/1.1 or a WebSocket. The services
 * cannot tell it from a call over gRPC. Its listener is called by the connection's thread; the
 * other methods may be called by any thread.
 */
final class JsonCall<Q, R> extends ServerCall<Q, R> {
  /** The size of the messages on their way to the connection's thread at which a stream waits. */
  private static final long QUEUED_CHARS_MAX = 64 << 10;

  private final AtomicLong queuedChars = new AtomicLong();
  private final MethodDescriptor<Q, R> method;
  private final Executor loop;
  private final Attributes attributes;
  private final String authority;
  private final Response response;
  private final Context.CancellableContext context = Context.ROOT.withCancellation();
  private volatile boolean cancelled;
  // Only used by the connection's thread.
  private final Queue<Q> requests = new ArrayDeque<>();
  private ServerCall.Listener<Q> listener = new ServerCall.Listener<>() {};
  private int wanted;
  private boolean hasAllRequests;
  private boolean halfClosed;
  private boolean ended;

  /** The response of a call. Its methods are called by the connection's thread. */
  interface Response {
    /**
     * Returns whether the client has read most of what was sent. Any thread may call this method.
     */
    boolean isReady();

    /** Returns an empty body. Any thread may call this method. */
    JsonBody newBody();

    /** Takes the message of a response that has just one. */
    void send(JsonBody body);

    /** Sends one message of a stream. */
    void send(String json);

    /** Ends the response, and runs the step once it has left the socket or never will. */
    void end(Status status, Runnable sent);

    /** Notes that the handler has taken all requests so far. */
    default void drained() {}
  }

  JsonCall(
      MethodDescriptor<Q, R> method,
      Executor loop,
      Attributes attributes,
      String authority,
      Response response) {
    this.method = method;
    this.loop = loop;
    this.attributes = attributes;
    this.authority = authority;
    this.response = response;
  }

  /** Returns an empty request of the method. */
  Message prototype() {
    return (Message)
        Objects.requireNonNull(
            ((MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller())
                .getMessagePrototype());
  }

  /** Starts the call, before its first request. */
  @SuppressWarnings("unchecked") // the handler is that of this method
  void start(ServerMethodDefinition<?, ?> handler, Metadata headers) {
    Context before = context.attach();
    try {
      listener =
          ((ServerMethodDefinition<Q, R>) handler).getServerCallHandler().startCall(this, headers);
    } finally {
      context.detach(before);
    }
    ready();
  }

  /** Takes requests of the client. Those after the last are dropped. */
  @SuppressWarnings("unchecked") // the messages were parsed for this method
  void receive(List<Message> messages, boolean areLast) {
    if (!hasAllRequests) {
      messages.forEach(message -> requests.add((Q) message));
      hasAllRequests = areLast;
    }
    deliver();
  }

  /** Notifies the listener of an event. An exception ends the call. */
  private void notifyListener(Consumer<ServerCall.Listener<Q>> event) {
    try {
      event.accept(listener);
    } catch (RuntimeException error) {
      close(InternalErrors.statusOf(error), new Metadata());
    }
  }

  /** Delivers the messages that the handler has asked for, and then the end of the request. */
  private void deliver() {
    while (wanted > 0 && !requests.isEmpty() && !ended) {
      wanted--;
      Q message = requests.remove();
      notifyListener(known -> known.onMessage(message));
    }
    if (requests.isEmpty()) {
      response.drained();
    }
    if (requests.isEmpty() && hasAllRequests && !halfClosed && !ended) {
      halfClosed = true;
      notifyListener(ServerCall.Listener::onHalfClose);
    }
  }

  /** Notes that the client can take more. */
  void ready() {
    if (!ended) {
      notifyListener(ServerCall.Listener::onReady);
    }
  }

  /** Notes that the client has gone. */
  void cancel() {
    cancelled = true;
    if (!ended) {
      ended = true;
      notifyListener(ServerCall.Listener::onCancel);
      context.cancel(null);
    }
  }

  @Override
  public void request(int count) {
    loop.execute(
        () -> {
          wanted += count;
          deliver();
        });
  }

  @Override
  public void sendHeaders(Metadata headers) {
    // The response has no headers of the call's own.
  }

  @Override
  public void sendMessage(R message) {
    if (method.getType().serverSendsOneMessage()) {
      JsonBody body = response.newBody();
      EtcdJson.print((Message) message, body);
      loop.execute(
          () -> {
            if (ended) {
              body.discard();
            } else {
              response.send(body);
            }
          });
      return;
    }
    String json = EtcdJson.print((Message) message);
    queuedChars.addAndGet(json.length());
    loop.execute(
        () -> {
          if (!ended) {
            response.send(json);
          }
          boolean wasFull = queuedChars.getAndAdd(-json.length()) >= QUEUED_CHARS_MAX;
          if (wasFull && isReady()) {
            ready();
          }
        });
  }

  @Override
  public void close(Status status, Metadata trailers) {
    loop.execute(
        () -> {
          if (!ended) {
            ended = true;
            response.end(status, () -> notifyListener(ServerCall.Listener::onComplete));
            context.cancel(null);
          }
        });
  }

  @Override
  public boolean isReady() {
    return queuedChars.get() < QUEUED_CHARS_MAX && response.isReady();
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public Attributes getAttributes() {
    return attributes;
  }

  @Override
  public String getAuthority() {
    return authority;
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return method;
  }
}
