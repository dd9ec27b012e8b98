package io.raftkv.domain.access;

import java.util.UUID;

/**
 * The identity of a caller: a user, and the credential that it presented. The {@link AuthState} has
 * its rights.
 */
public record Actor(UUID userId, Credential credential) {}
