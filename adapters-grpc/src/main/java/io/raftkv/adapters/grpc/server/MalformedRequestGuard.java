package io.raftkv.adapters.grpc.server;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Refuses malformed request messages with INVALID_ARGUMENT. gRPC itself parses messages where no
 * interceptor can catch the exception. It would report an error of the server, and log a stack
 * trace for each such request.
 */
final class MalformedRequestGuard {
  private static final Problem UNREADABLE =
      Problems.invalid(
          "invalid_request",
          "the request is not a message of this method; generate the client from the"
              + " server's .proto files");

  /** Replaces a message that could not be parsed. */
  private record Unreadable(Status status) {}

  private MalformedRequestGuard() {}

  /** Returns the service with this protection for all of its methods. */
  static ServerServiceDefinition of(BindableService service) {
    ServerServiceDefinition bound = service.bindService();
    List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
    bound.getMethods().forEach(method -> methods.add(guarded(method)));
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(bound.getServiceDescriptor().getName())
            .setSchemaDescriptor(bound.getServiceDescriptor().getSchemaDescriptor());
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder definition =
        ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(definition::addMethod);
    return definition.build();
  }

  private static <Q, R> ServerMethodDefinition<Q, R> guarded(ServerMethodDefinition<Q, R> method) {
    MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
    ServerCallHandler<Q, R> handler = method.getServerCallHandler();
    return ServerMethodDefinition.create(
        descriptor.toBuilder()
            .setRequestMarshaller(new Lenient<>(descriptor.getRequestMarshaller()))
            .build(),
        (call, headers) -> new Reader<>(handler.startCall(call, headers), call));
  }

  /** Parses messages, and returns {@link Unreadable} instead of throwing. */
  private record Lenient<Q>(Marshaller<Q> exact) implements Marshaller<Q> {
    @Override
    @SuppressWarnings("unchecked") // the reader removes it again
    public Q parse(InputStream bytes) {
      try {
        return exact.parse(bytes);
      } catch (StatusRuntimeException unreadable) {
        return (Q) new Unreadable(unreadable.getStatus());
      }
    }

    @Override
    public InputStream stream(Q request) {
      return exact.stream(request);
    }
  }

  /** Passes parsed messages on, and ends the call at an unreadable message. */
  private static final class Reader<Q, R> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, R> call;
    private boolean refused;

    Reader(ServerCall.Listener<Q> listener, ServerCall<Q, R> call) {
      super(listener);
      this.call = call;
    }

    @Override
    public void onMessage(Q message) {
      if (!(message instanceof Unreadable(Status status))) {
        super.onMessage(message);
      } else if (!refused) {
        refused = true;
        if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
          call.close(
              status, new Metadata()); // too large once decompressed: gRPC's own status is right
        } else {
          call.close(Statuses.of(UNREADABLE), Statuses.trailers(UNREADABLE));
        }
      }
    }

    @Override
    public void onHalfClose() {
      if (!refused) { // otherwise the handler would respond a second time
        super.onHalfClose();
      }
    }
  }
}
