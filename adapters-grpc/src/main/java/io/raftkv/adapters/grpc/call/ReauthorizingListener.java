package io.raftkv.adapters.grpc.call;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.raftkv.adapters.grpc.server.DeferredListener;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.problem.Problem;

/**
 * The listener of a call whose caller was identified when the headers arrived. The message may
 * arrive much later. So the caller is checked again when the request is complete, and only then
 * does the handler act. Used by one thread at a time, as gRPC guarantees.
 */
final class ReauthorizingListener<Q, R> extends ServerCall.Listener<Q> {
  private final ServerCall<Q, R> call;
  private final Metadata headers;
  private final Context context;
  private final ServerCall.Listener<Q> handler;
  private final ServerCall.Listener<Q> handlerInContext;
  private ServerCall.Listener<Q> listener;

  /**
   * Starts the handler, which then waits for the message.
   *
   * @param context the context of the call, with its {@link AuthInterceptor#ADMISSION}
   */
  ReauthorizingListener(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, Context context) {
    this.call = call;
    this.headers = headers;
    this.context = context;
    Context before = context.attach();
    try {
      this.handler = next.startCall(call, headers);
    } finally {
      context.detach(before);
    }
    this.handlerInContext = inContext(context);
    this.listener = handlerInContext;
  }

  /** Returns a listener that runs the handler in this context. */
  private ServerCall.Listener<Q> inContext(Context other) {
    return Contexts.interceptCall(other, call, headers, (_, _) -> handler);
  }

  @Override
  public void onHalfClose() {
    Admission admission = AuthInterceptor.ADMISSION.get(context).confirm();
    if (admission instanceof Admission.Later(var reply, var next)) {
      DeferredListener<Q> deferred = new DeferredListener<>(call);
      listener = deferred;
      deferred.onHalfClose();
      deferred.handOver(reply, decided -> listenerFor(next.apply(decided)));
    } else {
      listener = listenerFor(admission);
      listener.onHalfClose();
    }
  }

  private ServerCall.Listener<Q> listenerFor(Admission admission) {
    return switch (admission) {
      case Admission.Granted now ->
          now.equals(AuthInterceptor.ADMISSION.get(context))
              ? handlerInContext
              : inContext(context.withValue(AuthInterceptor.ADMISSION, now));
      case Admission.Refused(Problem why) -> AuthInterceptor.refuse(call, why);
      case Admission.Later _ -> throw new IllegalStateException("a late reply must be final");
    };
  }

  @Override
  public void onMessage(Q message) {
    listener.onMessage(message);
  }

  @Override
  public void onCancel() {
    listener.onCancel();
  }

  @Override
  public void onComplete() {
    listener.onComplete();
  }

  @Override
  public void onReady() {
    listener.onReady();
  }
}
