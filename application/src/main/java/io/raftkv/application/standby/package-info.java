/** A standby cluster: it follows the change log of another site, and can take its place. */
package io.raftkv.application.standby;
