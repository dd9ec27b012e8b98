/**
 * The driven ports, which the use cases call and adapters implement. The subpackages group them by
 * subject.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.port;
