/** The client of the nodes' HTTP API. */
@org.jspecify.annotations.NullMarked
package io.raftkv.operator.store;
