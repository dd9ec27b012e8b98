package io.raftkv.adapters.grpc.etcd.auth;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Converts the permissions of roles to and from etcd's messages. */
final class AuthMessages {
  /** The end of a range without an upper bound. */
  static final ByteString TO_THE_END = ByteString.copyFrom(new byte[1]);

  private AuthMessages() {}

  static Permission permission(io.raftkv.protocol.etcd.Permission message) {
    Permission.Type type =
        switch (message.getPermType()) {
          case READ -> Permission.Type.READ;
          case WRITE -> Permission.Type.WRITE;
          case READWRITE -> Permission.Type.READ_WRITE;
          case UNRECOGNIZED -> throw new EtcdException(EtcdAuthErrors.INVALID_MANAGEMENT);
        };
    KeyRange range = range(message.getKey(), message.getRangeEnd());
    if (range == null) {
      throw new EtcdException(EtcdAuthErrors.INVALID_MANAGEMENT);
    }
    return new Permission(type, range);
  }

  /** Returns the range of a permission, or null if no permission can have it. */
  static @Nullable KeyRange range(ByteString key, ByteString end) {
    KeyRange range = key.isEmpty() ? null : EtcdMessages.range(key, end);
    return range == null || range.isEmpty() ? null : range;
  }

  static io.raftkv.protocol.etcd.Permission permission(Permission permission) {
    KeyRange range = permission.range();
    Key from = range.from();
    Key to = range.to();
    io.raftkv.protocol.etcd.Permission.Builder message =
        io.raftkv.protocol.etcd.Permission.newBuilder()
            .setPermType(
                switch (permission.type()) {
                  case READ -> io.raftkv.protocol.etcd.Permission.Type.READ;
                  case WRITE -> io.raftkv.protocol.etcd.Permission.Type.WRITE;
                  case READ_WRITE -> io.raftkv.protocol.etcd.Permission.Type.READWRITE;
                })
            .setKey(from == null ? TO_THE_END : EtcdMessages.bytes(from));
    if (range.soleKey() == null) {
      message.setRangeEnd(to == null ? TO_THE_END : EtcdMessages.bytes(to));
    }
    return message.build();
  }

  /** Returns the hash of a password, which clients send in Base64. */
  static String hash(String encoded) {
    try {
      return new String(Base64.getDecoder().decode(encoded), StandardCharsets.ISO_8859_1);
    } catch (IllegalArgumentException _) {
      throw new EtcdException(
          Status.INVALID_ARGUMENT.withDescription("etcdserver: hashedPassword is not Base64"));
    }
  }

  /**
   * Returns the auth revision, which begins with 1. Enabling authentication is counted in advance:
   * it is no change in etcd, so tokens that were signed for the revision before it must be valid.
   */
  static long revision(Roles.Status status) {
    return 1 + status.revision() + (status.enabled() || status.revision() == 0 ? 0 : 1);
  }
}
