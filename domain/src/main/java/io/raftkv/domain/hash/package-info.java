/** The incremental hash by which replicas compare their states. */
@org.jspecify.annotations.NullMarked
package io.raftkv.domain.hash;
