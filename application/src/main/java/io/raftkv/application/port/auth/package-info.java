/** The ports for passwords, tokens, rate limits and the audit log. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.port.auth;
