/** A RaftKV store as a source or target of a copy, and the checks and files of an import. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.migrate.raftkv;
