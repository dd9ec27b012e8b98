/** The ports for the format and the storage of backups. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.port.backup;
