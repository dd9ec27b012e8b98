/** The parsing and the JSON that several routes share. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.http.routes.common;
