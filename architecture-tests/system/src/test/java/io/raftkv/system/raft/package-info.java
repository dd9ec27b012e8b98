/** Tests of nodes in this process, with real sockets and files, and with injected faults. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.raft;
