package io.raftkv.adapters.http.routes.kv;

import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.StatusFilter;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.plan.WriteLimits;
import io.raftkv.application.plan.WriteLimits.Quota;
import io.raftkv.domain.access.Rights;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Finds out what the caller of a request may write. */
final class CallerLimits {
  /** The most bytes of a request or of a log entry besides the key and the value. */
  static final int FRAME_BYTES = 1_024;

  /** An entry of a shard's log has room for this much, and for as much or the largest request. */
  private static final int SHARD_BATCH_BYTES = 512 << 10;

  private static final int ALL_VALUES = Integer.MAX_VALUE;

  private CallerLimits() {}

  /** Returns the limits without the quotas. */
  static WriteLimits of(HttpCall call) {
    return of(call, List.of());
  }

  /** Returns all limits. A caller who may not write learns no quota. */
  static CompletableFuture<WriteLimits> withQuotas(HttpCall call, UseCases useCases) {
    return call.admission().rights().writable().isEmpty()
        ? CompletableFuture.completedFuture(of(call))
        : useCases
            .cluster()
            .members()
            .thenApply(members -> of(call, quotas(call.admission(), useCases, members)));
  }

  private static WriteLimits of(HttpCall call, List<Quota> quotas) {
    Rights rights = call.admission().rights();
    int keyBytes = call.options().maxKeyBytes();
    int requestBytes = call.options().maxRequestBytes();
    int etcdBytes = etcdBytes(call);
    return new WriteLimits(
        rights.readable(),
        rights.writable(),
        key -> Math.max(key.size() <= keyBytes ? requestBytes : -1, etcdBytes - key.size()),
        entryBytes(call) - 4 * FRAME_BYTES, // the label has a message
        rootBytes(call),
        quotas);
  }

  private static int entryBytes(HttpCall call) {
    return Math.max(SHARD_BATCH_BYTES, call.options().maxRequestBytes()) + SHARD_BATCH_BYTES;
  }

  /** Returns how large a key and its value may be together because etcd's API takes them. */
  static int etcdBytes(HttpCall call) {
    int usual = call.options().etcdRequestBytes();
    return call.admission().callerShards().map().live().isEmpty()
        ? usual
        : Math.min(usual, entryBytes(call) - FRAME_BYTES - rootBytes(call));
  }

  private static int rootBytes(HttpCall call) {
    Key root = call.admission().caller().root();
    return root == null ? 0 : root.size();
  }

  /** Returns the quotas of shards and nodes. A tenant does not learn what other users store. */
  private static List<Quota> quotas(
      Admission.Granted caller, UseCases useCases, List<Cluster.Member> members) {
    StoreStatistics own = useCases.node().statistics();
    ShardMap map = caller.callerShards().map();
    Shard ownShard = caller.callerShards().ownShard();
    if (caller.callerShards().isTenant()) {
      StatusFilter.Memory memory = caller.statusFilter().memory(own, useCases.shards());
      return List.of(
          ownShard != null && map.quotaOf(ownShard) > 0
              ? new Quota(
                  nameOfQuota(ownShard),
                  memory.quotaBytes(),
                  memory.bytes(),
                  KeyRanges.ALL,
                  ALL_VALUES)
              : new Quota(
                  "storage.quota_bytes",
                  own.quotaBytes(),
                  memory.bytes(),
                  KeyRanges.ALL,
                  ALL_VALUES));
    }
    List<Quota> quotas = new ArrayList<>();
    for (Shards.View view : useCases.shards().list()) {
      Shard shard = map.find(view.id());
      KeyRanges keys =
          shard == null ? KeyRanges.NONE : KeyRanges.of(caller.readable(shard.range()));
      if (shard != null && map.quotaOf(shard) > 0 && !keys.isEmpty()) {
        quotas.add(
            new Quota(
                nameOfQuota(shard),
                map.quotaOf(shard),
                view.memoryBytes() + caller.statusFilter().bytesOutside(shard),
                keys,
                ALL_VALUES));
      }
    }
    List<Shards.Host> hosts = map.live().isEmpty() ? List.of() : useCases.shards().hosts();
    members.forEach(member -> quotas.add(quotaOfNode(caller, member, hosts, own)));
    StoreStatistics.Heap heap = own.heap();
    // Nodes do not report their heaps to each other. Without shards, all have the same keys.
    if (map.live().isEmpty() && heap.quotaBytes() < own.quotaBytes()) {
      String name = "storage.quota_bytes (by default half of the heap)";
      KeyRanges keys = KeyRanges.of(caller.readable(KeyRange.ALL));
      quotas.add(
          new Quota(name, heap.quotaBytes(), heap.bytes(), keys, MemoryEstimate.DISK_FROM_BYTES));
    }
    return List.copyOf(quotas);
  }

  private static String nameOfQuota(Shard shard) {
    return "the quota of shard " + shard.id() + " (kvcli shard keep-together --quota)";
  }

  private static Quota quotaOfNode(
      Admission.Granted caller, Cluster.Member node, List<Shards.Host> hosts, StoreStatistics own) {
    KeyRanges held = KeyRanges.ALL;
    for (Shard shard : caller.callerShards().map().live()) {
      held = shard.replicas().containsKey(node.id()) ? held : held.without(shard.range());
    }
    NodeCondition condition = node.condition();
    return new Quota(
        "storage.disk_quota_bytes or storage.quota_bytes of the node " + node.id(),
        condition == null ? own.quotaBytes() : condition.quotaBytes(),
        hosts.stream()
            .filter(host -> host.id().equals(node.id()))
            .mapToLong(Shards.Host::memoryBytes)
            .map(keys -> Math.max(keys, condition == null ? 0 : condition.sizeBytes()))
            .findFirst()
            .orElse(own.memoryBytes()),
        KeyRanges.of(
            held.parts().stream().flatMap(part -> caller.readable(part).stream()).toList()),
        ALL_VALUES);
  }
}
