/**
 * Snapshots: files that hold the whole state at one revision. Backups have the same format.
 *
 * <pre>
 * folder   := snapshot-(applied index, 20 digits).rkv ...
 * snapshot := header block* end
 * header   := "RKVSNP"  version:u16 (2 to 19)  appliedIndex:u64  revision:u64  keys:u64
 *             clockMillis:i64  stateHash:u128  createdAtMillis:i64  appliedTerm:u64
 *             crc32c:u32 (over the 72 bytes before)
 * block    := type:u8  length:u32  payloadCrc32c:u32  crc32c:u32 (over the 9 bytes before)  payload
 * payload  := storeId:u64     (type 4: the first block of version 4)
 *           | storeId:u64 restored:u8     (type 4: the first block since version 6)
 *           | wholeVersion:u16 extent+    (type 19: the second block of version 11)
 *           | wholeVersion:u16 historyFloor:u64 extent*    (type 19: that of versions 12 and 14)
 *           | revision:u64    (type 8, before the keys: the floor that a compaction set; only
 *             since version 6)
 *           | shardEntry*     (type 9, before the keys; only since version 8)
 *           | role            (type 21, as in the codec package; only in version 13, or if that is
 *             wholeVersion)
 *           | record          (type 23, after the role: a piece that waits; version 15 is 13 with these)
 *           | lease*          (type 5, before the keys; only since version 6)
 *           | (lease owner)*  (type 18, in place of type 5 if a lease has an owner, which is as in
 *             the codec package; only since version 9)
 *           | (lease owner checkpoint:u64 remainingMillis:u64)*    (type 24, in place of types 5 and
 *             18 if a lease has had a checkpoint; version 16 is 15 with these, and needs no role)
 *           | entry*          (type 1, if there are no leases)
 *           | leasedEntry*    (type 6, if there are leases; only since version 6)
 *           | authEntry*      (type 3, after all keys)
 *           | client*         (type 2, after the auth state; in version 19 type 25, in which
 *             each sequence has a fingerprint:u64 behind it, or 0, and the name * has UUIDs)
 *           | (revision | change)*    (type 20, after all other blocks; only in version 12)
 *           | part*           (type 22, after all other blocks; only in version 14)
 * entry    := key, as in a batch  (valueLength:u32 value | reference)  version:u64
 *             createRevision:u64  modRevision:u64  deadlineMillis:i64
 * reference := (2^31 + valueLength):u32  fileNumber:u64  offset:u32  entryDigest:u128
 * extent   := fileNumber:u64  length:u32
 * leasedEntry := entry leaseId:u64 (0: the key has none; version 17 is 16 with ids from 2^63 on)
 * lease    := leaseId:u64  timeToLiveMillis:u64  grantIndex:u64
 * shardEntry, authEntry := as in the codec package; a user comes before the user's keys and tokens
 * client   := nameLength:u8 name  lastSeenMillis:i64  forgottenUpTo:u64  count:u32
 *             (sequence:u64 outcome)*     the longest silent client first; outcome as in the codec
 * revision := 0:u8  revision:u64  index:u64  term:u64  atMillis:i64  changes:u32
 *             (0:u8 | 1:u8 authorId:u128)
 * change   := kind:u8 (1 put, 2 delete, 3 expire, 4 ttl)  flags:u8 (1 conditional, 2 has a version
 *             before, 4 that version has the same value, which is left empty)  key  before?
 * before   := stored version:u64 createRevision:u64 modRevision:u64 deadlineMillis:i64 leaseId:u64
 * stored   := valueLength:u32 value | (2^31 + valueLength):u32 fileNumber:u64 offset:u32
 * part     := historyPart, as in the codec package; for an attachment, block or page also: stored
 * end      := type:u8=255  length:u32=32  payloadCrc32c:u32  crc32c:u32  sha256 (over all before
 *             this block)
 * </pre>
 *
 * <p>Numbers are big-endian. Keys ascend over all blocks. Nothing may follow the end block.
 *
 * <p>A state is written as version 17, or as 19 if it has something of that version. Its leases are
 * of type 24. A node's own snapshot wraps that in version 18, or in 11 if it has no history.
 * Earlier releases have written the lowest version that held the state:
 *
 * <p>Version 3 is a state without a store identity, and version 4 one with an identity. Version 5
 * is a restored state to which nothing has been applied yet; it has no store identity. Version 6 is
 * a state that has something that version 0.1.0 does not know: leases, keys of more than 65,535
 * bytes, outcomes with a number above 15, or a compaction by a command. Version 7 has entries of
 * the auth state with a number above 4: named roles, the switch that enables authentication, or a
 * user with a root. Version 8 has shards. Version 9 has a lease with an owner, or keeps expired
 * keys. Version 10 requires fences. Version 13 belongs to a group that is no plain primary.
 *
 * <p>Version 11 lists files of the value package, and refers to the values in them. A reference has
 * the entry's part of the state hash, so a start reads no value. Such a snapshot never leaves its
 * folder: backups and other nodes get it with its values, in {@code wholeVersion}, or in version 4
 * if that is 3 and the store has an identity.
 *
 * <p>Version 12 also has the history, as an undo log from the snapshot's revision down to the one
 * after {@code historyFloor}. Each revision is followed by its changes. That history may end early,
 * even within a revision.
 *
 * <p>Version 14 lists the blocks and index pages of the history instead. The beginning comes first,
 * and the parts of each type ascend. Attachments precede their block. Blocks and pages precede
 * their segment. An empty value stands for one that was damaged at the node that sent the snapshot.
 * Version 18 is the same, and its blocks may have labels.
 *
 * <p>Backups leave the history out. A node that asks for it gets version 12 or 18 with all values
 * and no files.
 *
 * <p>A reader checks a block header's checksum before it allocates memory for the payload. In the
 * end it compares the state hash in the header with the hash of the loaded state. So it finds both
 * damage by the disk and errors of the program that wrote the file.
 *
 * <p>A snapshot is written under a name that ends in {@code .tmp}, synced and renamed; then the
 * folder is synced. So a file with its final name is complete.
 */
package io.raftkv.adapters.storage.snapshot;
