/** A prefix of the keys as a store of its own, for users with a root. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.namespace;
