/**
 * The custom resources. The API server fills in the defaults of their definitions, so most fields
 * are never null.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.operator.api;
