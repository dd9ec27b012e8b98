/** The route of watches, as server-sent events. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.http.routes.watch;
