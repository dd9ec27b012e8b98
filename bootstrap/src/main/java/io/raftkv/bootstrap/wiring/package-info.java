/** Dagger's modules, and the component that creates a node. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.wiring;
