/** The routes of keys, transactions and imports. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.http.routes.kv;
