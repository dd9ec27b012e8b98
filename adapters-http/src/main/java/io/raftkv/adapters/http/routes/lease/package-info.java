/** The routes of leases and locks. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.http.routes.lease;
