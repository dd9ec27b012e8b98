/** The ports through which the change log leaves a store, and reaches a standby. */
package io.raftkv.application.port.changelog;
