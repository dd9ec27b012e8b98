/** The commands backups, restore, export, du and drill, which read backups. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.tools.backup;
