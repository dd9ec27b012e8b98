/** The ports that only backups and standbys call: format, encryption, reports and the primary. */
package io.raftkv.application.backup.port;
