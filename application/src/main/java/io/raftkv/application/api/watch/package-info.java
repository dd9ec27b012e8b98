/** The port for watches. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.api.watch;
