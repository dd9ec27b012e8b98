/**
 * Admission control, which every request of every API passes, and the limits and TLS settings of
 * client ports.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.admission;
