package org.apache.ratis.server.impl;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.ClientInvocationId;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.impl.RetryCacheImpl.CacheEntry;
import org.apache.ratis.server.impl.RetryCacheImpl.CacheQueryResult;

/**
 * The hooks that skip what Ratis notes for its own clients with each entry: the reply for a retry,
 * the client's last write, and the commit indexes of all members. No request of ours is sent twice.
 */
final class ClientCaches {
  private ClientCaches() {}

  static CacheQueryResult queryCache(
      RetryCacheImpl cache, RaftClientRequest request, RaftServerImpl server) {
    return new CacheQueryResult(new CacheEntry(ClientInvocationId.valueOf(request)), false);
  }

  static CacheEntry getOrCreateEntry(
      RetryCacheImpl cache, ClientInvocationId call, RaftServerImpl server) {
    return new CacheEntry(call);
  }

  static void add(
      WriteIndexCache cache,
      ClientId client,
      CompletableFuture<Long> index,
      RaftServerImpl server) {}

  static Collection<CommitInfoProto> getCommitInfos(RaftServerImpl server) {
    return List.of();
  }

  static Collection<CommitInfoProto> getCommitInfos(RaftServerImpl server, LeaderStateImpl leader) {
    return List.of();
  }

  /** Finds no commit index for the clients' watches. The leader's own commit does not use this. */
  static Optional<LeaderStateImpl.MinMajorityMax> getMajorityMin(
      LeaderStateImpl leader, ToLongFunction<?> ofFollower, LongSupplier own) {
    return Optional.empty();
  }
}
