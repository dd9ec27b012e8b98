/** The routes of the API. {@code AllRoutes} lists them; the packages below handle them. */
package io.raftkv.adapters.http.routes;
