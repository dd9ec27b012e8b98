package io.raftkv.application.api;

import org.jspecify.annotations.Nullable;

/**
 * The way by which a request has reached a port for clients.
 *
 * @param isFromThisMachine whether the connection began on this machine, and no proxy says that it
 *     forwards the request
 * @param host the header {@code Host} of an HTTP request; null if there is none, and for gRPC
 */
public record Arrival(boolean isFromThisMachine, boolean hasTls, @Nullable String host) {}
