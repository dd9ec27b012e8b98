/** Tests of backups, restores and the offline tools. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.backup;
