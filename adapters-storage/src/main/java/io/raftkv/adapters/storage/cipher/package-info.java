/**
 * The encryption of batches and files, by the JDK's AES-256-GCM.
 *
 * <pre>
 * batch    := format:u8=128  keyId:u64  salt:u128  nonce:u96  ciphertext  tag:u128
 * file     := header  wrapped  chunk* last
 * header   := "RKVSNP"  version:u16=128  keyId:u64  salt:u128  wrappedLength:u32
 *             wrappedCrc32c:u32  zeros to 72  crc32c:u32 (over the 72 bytes before)
 * wrapped  := masterKey " " ciphertext     ASCII; only in a backup, which carries its own data key
 * chunk    := ciphertext (16 KiB)  tag:u128
 * last     := ciphertext (less than 16 KiB)  tag:u128
 * </pre>
 *
 * <p>Numbers are big-endian. The first bytes have the layout of a plain batch or snapshot, so
 * earlier versions report a newer format, not damage.
 *
 * <p>A data key encrypts nothing itself. HKDF-SHA256 derives the key of the cipher from the data
 * key and a random salt. Each file has its own salt. The nonce of a chunk is its number u64 and a
 * u32 that is 1 for the last chunk, so chunks cannot be exchanged or left out. Batches have random
 * nonces, and share a salt for far fewer uses than the 2^32 that GCM allows. All bytes before the
 * nonce of a batch, and the header of a file, are authenticated as associated data.
 *
 * <p>The logs compute their checksums over the encrypted batch, and a file's header has its own. So
 * a torn tail, damage and a missing key can be told apart.
 */
package io.raftkv.adapters.storage.cipher;
