package io.raftkv.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fabric8.kubernetes.api.model.Condition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The status of a {@link RaftKVUser}: the user as the operator last observed it. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UserStatus(
    long observedGeneration, @Nullable String secretName, List<Condition> conditions) {}
