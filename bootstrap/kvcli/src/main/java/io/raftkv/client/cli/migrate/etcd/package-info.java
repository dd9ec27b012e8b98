/** A running etcd, or a snapshot of one, as a source or target of a copy. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.migrate.etcd;
