/** The types that the results of all offline tools share. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.storage.offline;
