/**
 * Real servers in the process of a test. Begin with {@link io.raftkv.embedded.EmbeddedRaftKv}, or
 * with {@link io.raftkv.embedded.RaftKvExtension} for JUnit 5.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.embedded;
