/** The renewal and expiry of leases. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.lease;
