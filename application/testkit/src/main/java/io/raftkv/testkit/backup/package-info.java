/** A backup store in memory, and the test suite that every backup store must pass. */
package io.raftkv.testkit.backup;
