/** Master keys in memory, and the test suite that every source of master keys must pass. */
package io.raftkv.testkit.keys;
