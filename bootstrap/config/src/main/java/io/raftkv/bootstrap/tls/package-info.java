/** The node's certificate and trusted CAs, from PEM files that may change. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.tls;
