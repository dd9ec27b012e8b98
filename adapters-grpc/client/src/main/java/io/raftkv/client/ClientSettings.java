package io.raftkv.client;

import io.grpc.ClientInterceptor;
import io.raftkv.protocol.local.LocalTransport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a client, after validation.
 *
 * @param local the transport to the only endpoint; null unless that is in this process
 * @param localTrouble returns why that endpoint is not ready; an empty text if it is, or is remote
 * @param executor the executor for code of the application; null for the client's own threads
 */
record ClientSettings(
    List<String> endpoints,
    @Nullable LocalTransport local,
    Supplier<String> localTrouble,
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
