/** The state of the whole cluster, as this node knows it, and the writes that this allows. */
package io.raftkv.application.cluster;
