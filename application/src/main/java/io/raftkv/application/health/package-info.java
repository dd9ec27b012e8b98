/** The rules that say whether a node is ready, needs a restart, or has an alarm. */
package io.raftkv.application.health;
