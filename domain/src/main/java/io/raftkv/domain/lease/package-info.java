/** The leases, and the keys that are attached to them. */
@org.jspecify.annotations.NullMarked
package io.raftkv.domain.lease;
