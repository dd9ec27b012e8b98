/**
 * The change log: the effects of all commands of a store, in one order over all its groups. A
 * backup and the records after its position give every later state. Continuous backups and standby
 * clusters read the change log.
 */
package io.raftkv.domain.changelog;
