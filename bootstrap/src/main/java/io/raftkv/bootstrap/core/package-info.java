/**
 * The Dagger modules that assemble the use cases of a node, for the server and the simulation
 * alike. They see only ports and records of options, which the modules of a machine provide.
 */
package io.raftkv.bootstrap.core;
