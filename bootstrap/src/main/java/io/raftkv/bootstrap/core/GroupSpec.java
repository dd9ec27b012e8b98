package io.raftkv.bootstrap.core;

import io.raftkv.application.shard.host.ReplicaFactory;
import java.util.Map;

/**
 * The group that is to be created. The components are those of {@link ReplicaFactory#create}.
 *
 * @param id 0 for the first group
 */
public record GroupSpec(long id, Map<String, String> initialMembers, int shards) {
  static final GroupSpec FIRST = new GroupSpec(0, Map.of(), 0);

  public boolean isFirst() {
    return id == 0;
  }
}
