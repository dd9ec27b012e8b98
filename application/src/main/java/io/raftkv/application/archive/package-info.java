/**
 * The continuous backup: the change log in files beside the backups, with their writer and their
 * readers.
 */
package io.raftkv.application.archive;
