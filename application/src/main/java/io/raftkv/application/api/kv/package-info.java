/** The port for keys, transactions and leases, with its requests and replies. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.api.kv;
