/** The port through which the change log leaves a store. */
package io.raftkv.application.port.changelog;
