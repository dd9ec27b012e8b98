/** The log and the cluster of a node without peers. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.standalone;
