/**
 * Tests of the files with which operators deploy the server: Kubernetes, Compose, systemd, HAProxy.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.deployment;
