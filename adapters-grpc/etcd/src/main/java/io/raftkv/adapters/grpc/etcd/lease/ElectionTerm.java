package io.raftkv.adapters.grpc.etcd.lease;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.protocol.etcd.LeaderKey;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One leadership in etcd's Election service, as a request names it; not a Raft term. A lease that
 * leads twice has the same key both times, so only the key's creation revision tells the terms
 * apart.
 *
 * @param token the creation revision in our numbering, or {@link Locks#ANY_TOKEN}
 */
record ElectionTerm(ByteString name, long lease, long token) {
  private static final Pattern KEY =
      Pattern.compile("(.+)/(-?[1-9a-f][0-9a-f]{0,15})", Pattern.DOTALL);

  /**
   * Returns the term with this key and revision, which are all that etcd compares. Without a key,
   * the name and the lease count. Returns null if no term can have them.
   */
  static @Nullable ElectionTerm of(LeaderKey leader) {
    if (leader.getKey().isEmpty() && leader.getRev() == 0) {
      return new ElectionTerm(leader.getName(), leader.getLease(), Locks.ANY_TOKEN);
    }
    if (leader.getRev() <= ResponseHeaders.toEtcd(0)) {
      return null;
    }
    long token = ResponseHeaders.fromEtcd(leader.getRev());
    if (leader.getKey().isEmpty()) {
      return new ElectionTerm(leader.getName(), leader.getLease(), token);
    }
    Matcher key = KEY.matcher(leader.getKey().toString(StandardCharsets.ISO_8859_1));
    return key.matches() && new BigInteger(key.group(2), 16).bitLength() < Long.SIZE
        ? new ElectionTerm(
            leader.getKey().substring(0, key.end(1)), Long.parseLong(key.group(2), 16), token)
        : null;
  }
}
