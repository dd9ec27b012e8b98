package io.raftkv.adapters.raft.peer.legacy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;

/** The two gRPC methods that carry RaftKV's own messages to and from nodes of earlier versions. */
public final class LegacyGrpcProtocol {
  static final String SERVICE = "raftkv.Peer";

  /** The largest message. It has ample room for the largest batch. */
  static final int MESSAGE_BYTES_MAX = 64 << 20;

  /** A call with one request and one response. */
  public static final MethodDescriptor<byte[], byte[]> CALL = method("Call", MethodType.UNARY);

  /** A request whose response is a stream of the parts of a file. */
  static final MethodDescriptor<byte[], byte[]> SNAPSHOT =
      method("Snapshot", MethodType.SERVER_STREAMING);

  /** The header with the name of the message's group. It is missing if the name is empty. */
  static final Metadata.Key<String> GROUP =
      Metadata.Key.of("raftkv-group", Metadata.ASCII_STRING_MARSHALLER);

  private LegacyGrpcProtocol() {}

  private static MethodDescriptor<byte[], byte[]> method(String name, MethodType type) {
    return MethodDescriptor.<byte[], byte[]>newBuilder()
        .setType(type)
        .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
        .setRequestMarshaller(BytesMarshaller.INSTANCE)
        .setResponseMarshaller(BytesMarshaller.INSTANCE)
        .build();
  }

  private enum BytesMarshaller implements MethodDescriptor.Marshaller<byte[]> {
    INSTANCE;

    @Override
    public InputStream stream(byte[] bytes) {
      return new ByteArrayInputStream(bytes);
    }

    @Override
    public byte[] parse(InputStream in) {
      try {
        return in.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
