/** The routes for operators: the node, the cluster, shards and backups. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.http.routes.admin;
