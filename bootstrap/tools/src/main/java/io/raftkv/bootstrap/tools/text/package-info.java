/** The text that the tools print about folders, members, shards and keys. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.tools.text;
