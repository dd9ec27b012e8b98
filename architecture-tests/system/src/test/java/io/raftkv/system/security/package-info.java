/** Tests of access control, TLS and encryption. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.security;
