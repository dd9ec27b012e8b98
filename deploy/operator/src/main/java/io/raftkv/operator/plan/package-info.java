/**
 * The pure decisions of the operator: from a goal and an observation to the next step. No class
 * here has a clock or does I/O.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.operator.plan;
