/**
 * Scheduled backups: when they are due, how they are named, taken and verified, and when they are
 * removed.
 */
package io.raftkv.application.backup;
