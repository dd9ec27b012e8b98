/**
 * The replies and callers that all driving ports share. The subpackages have the ports through
 * which adapters call the use cases.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.api;
