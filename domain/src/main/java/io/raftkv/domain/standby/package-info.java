/**
 * The role of a cluster that has a second site, and the commands with which a standby follows its
 * primary.
 */
package io.raftkv.domain.standby;
