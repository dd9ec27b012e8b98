/** The client's metrics for Micrometer. Only this package needs that library. */
package io.raftkv.client.micrometer;
