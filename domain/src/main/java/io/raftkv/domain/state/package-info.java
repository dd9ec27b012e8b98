/** The state machine, and the appliers to which it passes each kind of command. */
@org.jspecify.annotations.NullMarked
package io.raftkv.domain.state;
