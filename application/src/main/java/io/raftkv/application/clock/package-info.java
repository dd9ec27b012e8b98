/** The store's time, which no single wall clock can move. docs/adr/0022-time.md has the reasons. */
package io.raftkv.application.clock;
