/** Tests that the data and clusters of earlier releases can be upgraded. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.upgrade;
