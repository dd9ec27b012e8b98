package io.raftkv.adapters.grpc.etcd.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The leases and the revision of a snapshot, which are read at other moments than its keys. */
final class FullScanTest {
  private static Leases.Held lease(long id, long minutes) {
    return new Leases.Held(id, Duration.ofMinutes(minutes), Duration.ofMinutes(minutes));
  }

  private static ByteString file(long pageRevision) {
    KeyEntry key = new KeyEntry(Key.of("k"), VersionedValue.copy(Value.EMPTY, 1, 9, 9, 0, 0));
    PageReply.Page page = new PageReply.Page(List.of(key), false, pageRevision, 1, pageRevision);
    return ByteString.copyFrom(SnapshotFile.of(page, List.of(), SnapshotAuth.NONE, 1)::parts);
  }

  @Test
  void aSnapshotIsCompactedUpToTheNewestKeyOfAnyShard() {
    assertEquals(file(9), file(5));
  }

  @Test
  void eachKeyHasItsLeaseEvenIfThatCameOrEndedMeanwhile() {
    List<KeyEntry> keys =
        LongStream.rangeClosed(0, 3)
            .mapToObj(
                id ->
                    new KeyEntry(
                        Key.of("k" + id), VersionedValue.copy(Value.EMPTY, 1, 1, 1, 0, id)))
            .toList();
    List<Leases.Held> before = List.of(lease(1, 10), lease(4, 40));
    List<Leases.Held> after = List.of(lease(3, 30), lease(5, 50));
    assertEquals(
        List.of(lease(1, 10), lease(2, 1), lease(3, 30), lease(5, 50)),
        FullScan.leasesOf(keys, before, after, true));
    assertEquals(
        List.of(lease(1, 10), lease(2, 1), lease(3, 30)),
        FullScan.leasesOf(keys, before, after, false));
  }
}
