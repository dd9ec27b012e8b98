/** The ports for authentication, users, API keys, roles and sessions. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.api.auth;
