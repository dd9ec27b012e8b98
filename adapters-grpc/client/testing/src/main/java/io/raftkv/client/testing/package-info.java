/**
 * Support for tests of applications that use the client. {@link
 * io.raftkv.client.testing.FakeRaftKv} is a store in memory, in the test's own process, that fails
 * on demand.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.testing;
