/**
 * The keyring of a data folder, and the changes of its encryption: on, off, and to another key.
 *
 * <pre>
 * folder := data-keys  data-keys.copy        in keyring/; both files have the same content
 * file   := "RKVKEYS1" LF  ("complete" | "mixed") LF  (masterKey " " ciphertext LF)+  crc32c LF
 * </pre>
 *
 * <p>The files are ASCII. Each line with a master key holds one wrapped data key; the last is the
 * current one. The checksum has eight hexadecimal digits, and covers all lines before it. The word
 * {@code complete} says that all files of the node have the current key.
 *
 * <p>A data key is in both files before it encrypts anything. It leaves them only after a start has
 * rewritten all files without it, and has succeeded.
 */
package io.raftkv.adapters.storage.keyring;
