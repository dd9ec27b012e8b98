/** The archive for a bug report: what each node contributes, and how one node collects it all. */
package io.raftkv.bootstrap.debug;
