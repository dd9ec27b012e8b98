/** Configuration files as people keep them, read into keys and values. */
@org.jspecify.annotations.NullMarked
package io.raftkv.formats;
