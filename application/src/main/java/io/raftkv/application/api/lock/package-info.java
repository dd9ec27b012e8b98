/** The port for locks and elections. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.api.lock;
