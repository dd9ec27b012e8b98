package io.raftkv.adapters.grpc.etcd.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply.Page;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Ranges without a limit, from a store that gives three keys at a time. */
final class JoinedPagesTest {
  private static final VersionedValue VALUE =
      VersionedValue.copy(Value.wrap(new byte[100_000]), 1, 1, 1, 0, 0);
  private static final List<KeyEntry> STORED =
      IntStream.range(0, 10).mapToObj(i -> new KeyEntry(Key.of("k" + i), VALUE)).toList();

  private final List<Long> requestedRevisions = new ArrayList<>();

  private CompletableFuture<Page> scan(PageQuery query) {
    requestedRevisions.add(query.revision());
    List<KeyEntry> left =
        STORED.stream().filter(entry -> query.ranges().getFirst().contains(entry.key())).toList();
    List<KeyEntry> page = left.stream().limit(3).toList();
    return CompletableFuture.completedFuture(
        new Page(page, left.size() > 3, 7, 0, 6 + requestedRevisions.size()));
  }

  private Page join(boolean keepsValues, long roomBytes) {
    return new JoinedPages(this::scan, keepsValues, () -> roomBytes)
        .run(new PageQuery(KeyRange.ALL, false, 99, Long.MAX_VALUE, ReadConsistency.LINEARIZABLE))
        .join();
  }

  @Test
  void allPagesHaveTheRevisionOfTheFirst() {
    assertEquals(new Page(STORED, false, 7, 0, 7), join(true, 1_000_000));
    assertEquals(List.of(0L, 7L, 7L, 7L), requestedRevisions);
  }

  @Test
  void onlyValuesThatAreNeededTakeMemory() {
    assertTrue(join(true, 500_000).hasMore());
    Page keys = join(false, 5_000);
    assertFalse(keys.hasMore());
    assertEquals(STORED.size(), keys.entries().size());
  }
}
