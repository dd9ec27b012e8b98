package io.raftkv.domain.access;

/**
 * The sender of a command, and the state of the directory in which the command was accepted.
 *
 * @param directoryRevision the revision of the directory when the command was accepted; the
 *     sender's rights are checked again if the directory has changed since
 */
public record AuthContext(Actor actor, long directoryRevision) {}
