/** The registry of locks for Spring Integration. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.integration;
