/** Tests of kvcli against a real server. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.kvcli;
