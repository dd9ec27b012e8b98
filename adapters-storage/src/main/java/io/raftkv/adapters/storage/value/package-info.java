/**
 * Value files: the large values of a group and of its history, beside its snapshots.
 *
 * <pre>
 * folder := values-(number, 20 digits).val ...
 * file   := "RKVVAL01"  record*
 * record := size:u32  crc32c:u32 (over size and body)  body
 * body   := plain  zeros (53 bytes)
 *         | plain, encrypted as a batch is in the cipher package
 * plain  := format:u8=1  fileNumber:u64  offset:u32  value (size bytes)
 * </pre>
 *
 * <p>Numbers are big-endian. A record has the same length with and without encryption, so a change
 * of the key moves no value. A record names its own place, so it cannot pass for another one.
 *
 * <p>A file is only appended to, and only by the process that created it. The log makes a write
 * durable; its value follows in the background. A snapshot syncs the files, and lists their
 * lengths. A start trusts only what a snapshot lists, and writes all later values again from the
 * log.
 *
 * <p>Source of the separation of keys and values: L. Lu et al., "WiscKey" (FAST 2016).
 */
package io.raftkv.adapters.storage.value;
