/** Tests of the server's metrics, and of the files for Prometheus and Grafana. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.monitoring;
