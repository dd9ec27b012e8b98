/** The loops and operators' requests that change the shard map and the members of groups. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard.control;
