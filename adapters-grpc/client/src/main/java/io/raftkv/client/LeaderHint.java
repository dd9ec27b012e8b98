package io.raftkv.client;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** The leader as a follower names it, in a header that kv.proto describes. */
record LeaderHint(String tag, String address) {
  static final Metadata.Key<String> HEADER =
      Metadata.Key.of("raftkv-leader", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * Returns the hint in the header of a response; null if it has none. A hint that came through a
   * proxy is ignored, since the calls may have to pass that proxy. The node has then seen another
   * address than the connection has here.
   */
  static @Nullable LeaderHint of(@Nullable String header, Attributes connection) {
    if (header == null
        || !(connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR) instanceof InetSocketAddress own)) {
      return null;
    }
    String[] words = header.split(" ", -1);
    return words.length >= 3
            && words[2].equals(own.getAddress().getHostAddress() + ":" + own.getPort())
        ? new LeaderHint(words[0], words[1])
        : null;
  }
}
