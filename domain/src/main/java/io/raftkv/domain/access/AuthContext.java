package io.raftkv.domain.access;

/**
 * The sender of a command, and the auth revision at which the command was accepted.
 *
 * @param authRevision the auth revision when the command was accepted; the sender's rights are
 *     checked again if the auth state has changed since
 */
public record AuthContext(Actor actor, long authRevision) {}
