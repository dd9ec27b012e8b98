/** The sources of master keys. {@link io.raftkv.adapters.keys.KeySources} names and opens them. */
package io.raftkv.adapters.keys;
