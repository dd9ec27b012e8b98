/**
 * The binary formats of command batches, their outcomes and the auth state. Logs hold batches;
 * snapshots hold outcomes and the auth state.
 *
 * <pre>
 * commandBatch := format:u8 (1 to 13)  proposedAtMillis:i64  count:u32  command*
 * command  := 1 put | 2 delete | 3 batch | 4 setDeadline | 5 expire | 6 once
 *           | 7 by | 8 changeAccess | 9 txn | 10 setStoreId (the number is the command's tag:u8)
 *           | 11 grantLease | 12 revokeLease | 13 endLeases | 14 putLeased   (since format 2)
 *           | 20 deleteRange | 21 orderedTxn | 22 compact | 23 bumpRevision   (since format 2)
 *           | 24 shardStep   (since format 4)
 *           | 34 grantLease owner   (since format 5)
 *           | 35 fencedOnce   (since format 6)
 *           | 36 standbyCommand   (since format 7)
 *           | 37 checkpointLeases   (since format 10)
 *           | 38 label (0 | 1 author:u128) command (after its tag: not 38)   (since format 12)
 *           | 39 fingerprint:u64 (6 once | 35 fencedOnce)   (since format 13)
 *           | 40 (put | putLeased | batch | txn | orderedTxn, after its tag), which must spare the
 *             keys of locks   (since format 14)
 * label    := (0 | 1 millis:u64 nonce:u64, the id of the change)  length:u16 message in UTF-8
 * put      := key value deadlineMillis:i64 precondition
 * delete   := key precondition
 * putLeased := put leaseId:u64
 * batch    := count:u32 (put | putLeased | delete, each after its tag)*
 * txn      := count:u32 comparison*  batch (if all comparisons hold)  batch (otherwise)
 * comparison := key relation:u8 (1 equal, 2 not equal, 3 less, 4 greater)
 *             (1 version:i64 | 2 createRevision:i64 | 3 modRevision:i64 | 4 value
 *             | 5 leaseId:u64, since format 2)
 * setDeadline := key deadlineMillis:i64
 * expire   := count:u32 (key revision:i64)*
 * once     := clientLength:u8 client sequence:u64
 *             command (after its tag: 1 to 4, 9, 14, 20 or 21)
 * fencedOnce := as once, with this before the command: nextEpoch:u64
 *             (0 | 1 clientLength:u8 client sequence:u64, the request of which it is a part)
 * by       := userId credential authRevision:u64  command (after its tag: not 5, 7, 10, 13 or 24)
 * credential := 1 keyId | 2 tokenId epoch:u64 | 3 certificate
 * setStoreId := storeId:u64, not 0
 * grantLease := leaseId:u64 timeToLiveMillis:u64     revokeLease := leaseId:u64
 * owner    := 0 (none) | 1 (the users without a root) | 2 key (the users with this root)
 *           | 3 holder:id owner (which is 1 or 2; since format 13)
 * checkpointLeases := term:u64 number:u64 count:u32
 *             (leaseId:u64 grantIndex:u64 remainingMillis:u64)*
 * endLeases := term:u64 count:u32 (leaseId:u64 grantIndex:u64)*
 * changeAccess := 1 createFirstAdmin user hasKey:u8 apiKey? | 2 addUser user | 3 deleteUser userId
 *           | 4 setRole userId role atMillis:i64 | 5 setScope userId scope atMillis:i64
 *           | 6 setDisabled userId disabled:u8 atMillis:i64
 *           | 7 setPassword userId hash:text epoch:i64 atMillis:i64
 *           | 8 addKey apiKey | 9 deleteKey keyId | 10 revoke revokedToken
 *           | 11 recordKeyUse count:u32 (keyId atMillis:i64)* | 12 resetAdmin user
 *           | 13 addRole namedRole | 14 deleteRole role:text | 15 grantPermission role:text permission
 *           | 16 revokePermission role:text range | 17 grantRole userId role:text atMillis:i64
 *           | 18 revokeRole userId role:text atMillis:i64 | 19 enableAuth tokenSecret:text
 *           | 20 disableAuth   (13 to 20 since format 3)
 *           | 21 updateUser userId privileges (expected) privileges atMillis:i64   (format 13)
 * privileges := role scope count:u32 namedRole:text* disabled:u8
 * deleteRange := count:u32 range*  keysAtMost:u32 bytesAtMost:u64 whole:u8 deletedBefore:u64
 * range    := flags:u8 (1 lower bound, 2 inclusive, 4 upper bound, 8 inclusive)  key? key?
 *           | 16 key (the range of this key alone)
 * orderedTxn := keysAtMost:u32 branches
 * branches := count:u32 condition*  steps (if all conditions hold)  steps (otherwise)
 * condition := range relation:u8 operand, as in a comparison
 * steps    := count:u32 (1 put, after its tag | 2 rewrite | 3 range (delete) | 4 branches)*
 *           up to 16 branches deep
 * rewrite  := key flags:u8 (1 value, 2 lifetime)  value?  (deadlineMillis:i64 leaseId:u64)?
 * compact  := revision:u64     bumpRevision := above:u64
 * precondition := 0 none | 1 exists | 2 absent | 3 version:i64 | 4 count:u8 revision:i64*
 * key      := length:u16 bytes | 0:u16 length:u32 bytes (longer keys, since format 2)
 * value    := length:u32 bytes
 * shardStep := 1 range replicas (add) | 2 shardId:u64 stage:u8 nextEpoch:u8 (set stage)
 *           | 3 shardId:u64 (remove) | 4 epoch:u64 transfer range (release)
 *           | 5 epoch:u64 revision:u64 count:u32 (leaseId:u64 timeToLiveMillis:u64)*
 *               count:u32 transferredKey* (ingest)
 *           | 6 epoch:u64 revision:u64 transfer range (acquire)
 *           | 7 epoch:u64 keysAtMost:u32 range (discard)
 *           | 8 count:u32 authEntry* (install auth state)
 *           | 9 leaseId:u64 timeToLiveMillis:u64 (copy a lease)
 *           | 10 count:u32 (leaseId:u64 timeToLiveMillis:u64)* (end copies)
 *           | 11 shardId:u64 replicas (set replicas) | 12 range replicas (add automatically)
 *           | 13 shardId:u64 into:u64 (merge) | 14 range quotaBytes:u64 (keep together)
 *           | 15 range (allow split) | 16 shardId:u64 count:u32 leaseId:u64* (register leases)
 *           | 17 epoch:u64 key offset:u32 value (append; format 5, like the next three)
 *           | 18 base:u64 count:u32 authEntry* count:u32 authEntry* (amend auth state)
 *           | 19 shardId:u64 epoch:u64 (renumber) | 20 shardId:u64 epoch:u64 (cancel)
 *           | 37 (keep expired keys; format 5) | 38 (require fences; format 6)
 * twoPhaseStep := 1 id primary:u64 count:u32 range* (prepare)    the command's tag is 25
 *           | 2 id mutations shardWrites (0 | 1 recorded) (commit)
 *           | 3 id mutations (resolve) | 4 id (forget) | 5 millis:u64 (pause)
 *           | 6 count:u32 range* recorded (record outcome; format 6)
 * recorded := client:text sequence:u64 [0 fingerprint:u64 (since format 13)] outcome
 * shardWrites := count:u32 (shardId:u64 mutations)*
 * mutations := count:u32 (1 key value deadlineMillis:i64 leaseId:u64
 *           | 2 key deadlineMillis:i64 leaseId:u64 (the value stays) | 3 range (delete))*
 * transferredKey := key (0 | 1 value version:u64 createRevision:u64 modRevision:u64
 *               deadlineMillis:i64 leaseId:u64)
 * replicas := count:u32 (node:text address:text)*
 * stage    := 0 filling | 1 serving | 2 returning | 3 ended
 * transfer := shardId:u64 back:u8
 *
 * outcome  := 1 revision:u64 version:u64          written
 *           | 2 revision:u64 existed:u8           deleted
 *           | 3 revision:u64 count:u32 version:u64*   batch applied
 *           | 4 revision:u64                      deadline set
 *           | 5 revision:u64 keys:u32             expired
 *           | 6 change:u32 version:u64 revision:u64   precondition failed
 *           | 7                                   key not found
 *           | 8 upTo:u64                          request forgotten
 *           | 9                                   request id reused
 *           | 10                                  too many clients
 *           | 11 revision:u64                     access changed
 *           | 12 code:u8                          access refused
 *           | 13 code:u8                          denied
 *           | 14 revision:u64 succeeded:u8 count:u32 (version:u64 existed:u8)*   transaction applied
 *           | 15 storeId:u64                      store id set
 *           | 16                                  lease granted
 *           | 17                                  lease exists
 *           | 18                                  lease not found
 *           | 19 revision:u64 leases:u32 keys:u32 leases ended
 *           | 24 revision:u64 keys:u64 hasNext:u8 key?   keys of ranges deleted
 *           | 25                                  too many keys
 *           | 26 revision:u64 count:u32 held:u8* count:u32 effect:u64*   ordered transaction applied
 *           | 27 revision:u64                     compacted
 *           | 28 floor:u64                        already compacted
 *           | 29 storeRevision:u64                revision not reached
 *           | 30                                  wrong shard
 *           | 31 number:u64 hasMore:u8            shard step done
 *           | 32                                  shard step refused
 *           | 40                                  not the primary
 *           | 41                                  key of a lock
 *
 * authEntry := 1 revision:u64 | 2 user | 3 apiKey | 4 revokedToken
 *           | 5 namedRole | 6 user count:u8 role:text*
 *           | 7 tokenSecret:text (authentication is enabled)
 * shardEntry := 1 epoch:u64 count:u32 range* (the keys that the group serves)
 *           | 2 shardId:u64 (the last one) | 3 shardId:u64 epoch:u64 sinceMillis:i64 stage:u8 range
 *             replicas | 4 as 3, and partner:u64 automatic:u8
 *           | 5 range quotaBytes:u64 (no-split range)
 *           | 6 range source:u64 epoch:u64 atMillis:i64 (a recent transfer)
 *           | 7 granted:u64 pausedUntilMillis:i64 (the prepare gate)
 *           | 8 id primary:u64 count:u32 range* shardWrites (an intent)
 *           | 9 leaseId:u64 shardId:u64 (a lease's shard)
 *           | 30 (expired keys are kept; snapshots of format 9)
 *           | 31 (fences are required; snapshots of format 10)
 * namedRole := name:text count:u16 permission*
 * permission := 1 read range | 2 write range | 3 both range
 * user     := id name:text passwordHash:text role scope flags:u8 (1 disabled, 2 loopback only)
 *             epoch:u64 createdMillis:i64 updatedMillis:i64
 * apiKey   := id sha256:32 bytes  userId name:text role scope createdMillis:i64 expiresMillis:i64
 *             lastUsedMillis:i64
 * revokedToken := id userId expiresMillis:i64
 * role     := 1 read | 2 write | 3 admin      scope := 0xFFFF (all keys) or count:u16 key*
 *             | 0xFFFE key (the root) count:u16 key*   (since format 3)
 *             | 0xFFFD tenancy scope (which has a root; since format 13)
 * tenancy  := id sinceMillis:i64 count:u32 (range revision:u64 isEmpty:u8)*
 * id       := u128, a UUID                    text  := length:u8 UTF-8
 *
 * standbyCommand := 1 primary:u64 token:u64 discards:u8 (follow) | 2 successor:u64 (demote)
 *           | 3 forced:u8 (promote) | 4 roleKind:u8 (end the role) | 5 expected:u64 role standbyStep
 *           | 6 expected:u64 (take over) | 7 revision:u64 (compact)   (both since format 8)
 * standbyStep := 1 revision:u64 (begin a copy) | 2 count:u32 event* count:u32 keyState* (copy)
 *           | 3 shardStep (which amends the auth state) | 4 count:u32 record* (replay)
 *           | 5 count:u32 record* (replay with own revisions; since format 8)
 * role     := roleKind:u8 (0 copying, 1 following, 2 demoted, 3 promoted)  peer:u64  token:u64
 *             (0 | 1 position)  completeMillis:i64
 * changeBatch := format:u8  storeId:u64  position (from)  position (to)  completeMillis:i64
 *             end:u8 (0 partial, 1 current, 2 final, 3 relayed)  count:u32
 *             (record* in format 1 | packed* in formats 2 to 6; 4 if a leaseId has its top bit set,
 *             5 with a label, 6 with an event that needs format 13 of commands)
 * packed   := group:n  revision:d  index:d  atMillis:d  (atMillis - revisionMillis):n
 *             [-offset:n]  ordinal:n  [3 label | 4 (the last label)]
 *             (0 | 1 author:u128 | 2 (the last author))  count:n packedKey*  count:n event*
 * packedKey := kind:u8 key, and unless the kind removes it: length:n bytes  version:n
 *             (revision - createRevision):n  (revision - modRevision):n  deadlineMillis:n leaseId:n
 * n        := a ZigZag varint     d := n, the difference to the previous record, or to 0
 * position := count:u32 (group:u64 cursor)*  count:u32 (shard:u64 back:u8)*
 *             count:u32 (group:u64 transaction:u128 | hash)*     on its own, after format:u8
 * hash     := (-1 - group):i64  entry:i64  stateHash:u64 (void unless it is the cursor's last entry)
 * cursor   := revision:u64  revisionMillis:i64  index:u64  [-offset:i32]  ordinal:u32
 *             (an offset needs format 9 of commands, and format 3 of changes and positions)
 * record   := group:u64  cursor  atMillis:i64  [3 label]  (0 | 1 author:u128)  count:u32
 *             (kind:u8 (0 put, 1 conditional put, 2 ttl, 3 delete, 4 expire) keyState)*
 *             count:u32 event*
 * keyState := key (0 | 1 value version:u64 createRevision:u64 modRevision:u64 deadlineMillis:i64
 *             leaseId:u64)
 * event    := 1 leaseId:u64 timeToLiveMillis:u64 owner | 2 leaseId:u64 (ended) | 3 accessChange
 *           | 4 leastEpoch:u64 (tokens ended) | 5 revision:i64 (compacted; negated: dropped)
 *           | 6 shard:u64 back:u8 (released) | 7 shard:u64 back:u8 (acquired)
 *           | 8 transaction:u128 count:u32 group:u64* (committed)
 *           | 9 transaction:u128 prepared:u64 (resolved)
 *           | 10 range quotaBytes:u64 (kept together) | 11 range (split allowed)   (format 8)
 *
 * historyBlock := sealed(historyRecord*)      indexPage := sealed(indexEntry*)
 * sealed(x) := 1 length:u32 x | 2 length:u32 (of x) and x as one Zstandard frame
 * historyRecord := kind:u8 (0 keys, 1 events, 2 moved)  revision:d  index:d  term:d  atMillis:d
 *             [3 label | 4 (the last label)]   (since snapshots of format 18)
 *             (0 | 1 author:u128 | 2 (the last author))  left:n (changes in later records)
 *             count:n event*  count:n keyChange*
 * keyChange := kind:u8 (0 put, 1 delete, 2 expire, 3 ttl)  flags:u8 (1 conditional, 2 has a version
 *             before, 4 that version has the same value)  key  (content numbers)? (unless the kind
 *             removes the key)  (content? numbers)? (the version before)
 * content  := length:n bytes | (-1 - length):n (the value lies outside the block)
 * numbers  := version:n createRevision:n modRevision:n deadlineMillis:n leaseId:n, as differences:
 *             the first of a change to 0 0 revision 0 0, and the second to the first
 * indexEntry := shared:n (bytes of the previous key)  length:n bytes
 *             (2 * (position - the previous position) + existedBefore):n
 * historyPart := 1 mark floor:u64 readFloor:u64 forgottenTransfers:u64 (beginning)
 *           | 2 shard:u64 back:u8 range incoming:u8 revision:u64 (transfer)
 *           | 3 offset:u32 (attachment: the value that this change of the next block has replaced)
 *           | 4 mark leastPrepared:u64 (block, with its end) | 7 the same, with labels
 *           | 5 key position:u64 existedBefore:u8 (page, with its first entry)
 *           | 6 endPosition:u64 weight:u64 level:u8 (segment; 0 of a block, 1 merged, 2 closed)
 * mark     := position:u64 revision:u64 revisions:u64 millis:i64 offset:u64 left:u32 index:u64
 *             ordinal:u32
 * </pre>
 *
 * <p>Batches are written in format 12, or in 13 if a command needs that. The grammar marks the
 * format that has brought each part, and a reader takes all of them in any format. Format 11 has
 * brought leases whose id has its top bit set. Batches of changes are written in format 5, or in 6.
 *
 * <p>All numbers are big-endian. A reader trusts no length: it never allocates more than the bytes
 * that are left to read, or 32 MiB for compressed bytes.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.storage.codec;
