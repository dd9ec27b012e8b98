/** The one reader of a data folder, and the decision what may be done with the folder. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.storage.directory;
