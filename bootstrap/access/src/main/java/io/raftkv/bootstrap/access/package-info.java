/** Login tokens (JWT), password hashes (bcrypt), and rate limits for logins and requests. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.access;
