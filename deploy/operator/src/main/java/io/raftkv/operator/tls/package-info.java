/** The operator's certificate authority. */
@org.jspecify.annotations.NullMarked
package io.raftkv.operator.tls;
