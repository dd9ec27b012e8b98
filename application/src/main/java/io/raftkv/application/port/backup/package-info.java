/** The ports for the storage of backups, and for the state that they hold. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.port.backup;
