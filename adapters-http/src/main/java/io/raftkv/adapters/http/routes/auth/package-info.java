/** The routes below /auth. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.http.routes.auth;
