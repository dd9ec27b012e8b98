/** Authentication, and the decorators that authorize each request of a caller. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.access;
