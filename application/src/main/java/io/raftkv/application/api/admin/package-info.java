/** The ports for operators: the node's status, the cluster, shards, snapshots and backups. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.api.admin;
