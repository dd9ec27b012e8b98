package io.raftkv.client;

/**
 * A contender for a lock or an election. Immutable.
 *
 * @param key the key that stands for the contender
 * @param leaseId the lease of the key
 * @param token the fencing token, which is the creation revision of the key
 * @param revision the revision of the key's last write
 * @param value the text or bytes that the contender shows to others
 */
public record Contender(
    ByteSequence key, long leaseId, long token, long revision, ByteSequence value) {
  static Contender of(io.raftkv.protocol.v1.Contender message) {
    return new Contender(
        Messages.sequence(message.getKey()),
        message.getLease(),
        message.getToken(),
        message.getRevision(),
        Messages.sequence(message.getValue()));
  }
}
