/** The problems that are reported to callers, with the same codes and texts in every API. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.problem;
