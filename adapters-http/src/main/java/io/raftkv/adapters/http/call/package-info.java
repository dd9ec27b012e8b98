/**
 * A request on its way to its route. {@code Dispatcher} finds the route, {@code AuthHandler} checks
 * the caller, and {@code HttpCall} is the request with its response, as the routes see it.
 */
package io.raftkv.adapters.http.call;
