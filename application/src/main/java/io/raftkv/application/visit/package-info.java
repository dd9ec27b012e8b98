/**
 * The questions of a node to another one about keys that it does not have itself. Nodes of other
 * versions must understand these records, so a record only ever gets new components at its end, and
 * they must do without a value.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.visit;
