package io.raftkv.client;

import io.grpc.ClientInterceptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a client, after validation.
 *
 * @param executor the executor for code of the application; null for the client's own threads
 */
record ClientSettings(
    List<String> endpoints,
    CredentialSource credentials,
    @Nullable TlsOptions tls,
    Duration deadline,
    RetryPolicy retry,
    int maxMessageBytes,
    Duration keepAlive,
    String name,
    boolean directRouting,
    boolean preferNearest,
    @Nullable Executor executor,
    List<ClientInterceptor> interceptors,
    @Nullable ClientObserver observer) {}
