package io.raftkv.protocol.local;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.raftkv.protocol.local.LocalTransport.Header;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Converts gRPC's objects for a {@link LocalTransport}. Each side loads a copy of this class. */
public final class LocalEncoding {
  private LocalEncoding() {}

  /** Returns the bytes of a message of Protobuf. */
  public static byte[] bytes(Object message) {
    return ((MessageLite) message).toByteArray();
  }

  public static List<Header> headers(Metadata metadata) {
    List<Header> headers = new ArrayList<>();
    for (String name : metadata.keys()) {
      if (isBinary(name)) {
        Objects.requireNonNull(metadata.getAll(binaryKey(name)))
            .forEach(value -> headers.add(new Header(name, value)));
      } else {
        Objects.requireNonNull(metadata.getAll(textKey(name)))
            .forEach(value -> headers.add(new Header(name, value.getBytes(US_ASCII))));
      }
    }
    return headers;
  }

  public static Metadata metadata(List<Header> headers) {
    Metadata metadata = new Metadata();
    for (Header header : headers) {
      if (isBinary(header.name())) {
        metadata.put(binaryKey(header.name()), header.value());
      } else {
        metadata.put(textKey(header.name()), new String(header.value(), US_ASCII));
      }
    }
    return metadata;
  }

  private static boolean isBinary(String name) {
    return name.endsWith(Metadata.BINARY_HEADER_SUFFIX);
  }

  private static Metadata.Key<byte[]> binaryKey(String name) {
    return Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER);
  }

  private static Metadata.Key<String> textKey(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }
}
