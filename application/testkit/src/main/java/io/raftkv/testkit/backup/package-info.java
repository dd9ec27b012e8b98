/** A place for backups in memory, and the test suite that every such place must pass. */
package io.raftkv.testkit.backup;
