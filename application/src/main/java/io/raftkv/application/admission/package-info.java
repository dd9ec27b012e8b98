/** The way into the use cases, which every request of every API takes. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.admission;
