/**
 * A replica run by Apache Ratis: its settings, its state machine and its server. The problems of
 * Ratis's defaults, and their workarounds here, are listed in docs/adr/0001-ratis.md. Ratis's types
 * also appear in {@code log}, which reads its files, and in {@code message}, {@code rpc} and {@code
 * peer}, which carry its messages.
 */
package io.raftkv.adapters.raft.replica;
