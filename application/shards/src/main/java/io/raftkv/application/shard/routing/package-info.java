/** Finds the group of a key, on this node or another, and sends requests to that group. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard.routing;
