package io.raftkv.domain;

import java.lang.annotation.Documented;

/**
 * Marks a type or member that is public only for other packages of the domain. Most of these change
 * the state, which only the state machine may do. An architecture test forbids their use elsewhere.
 */
@Documented
public @interface DomainOnly {}
