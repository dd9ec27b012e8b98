package io.raftkv.operator.api;

import java.util.List;

/**
 * The spec of a {@link RaftKVUser}: the user's desired state. The file {@code raftkvusers.yaml}
 * describes each field.
 */
public record UserSpec(
    String cluster,
    String username,
    String role,
    List<String> scopes,
    String secretName,
    String rotation,
    String rotationGrace) {}
