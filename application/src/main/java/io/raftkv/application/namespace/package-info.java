/**
 * Namespaces: a prefix of the keys as a store of its own, for users with that prefix as their root.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.namespace;
