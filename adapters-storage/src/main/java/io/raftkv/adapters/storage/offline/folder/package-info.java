/** The access of the tools to a data folder. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.storage.offline.folder;
