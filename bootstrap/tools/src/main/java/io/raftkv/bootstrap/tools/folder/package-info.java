/** The commands verify, migrate and recover, for the data folder of a stopped node. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.tools.folder;
