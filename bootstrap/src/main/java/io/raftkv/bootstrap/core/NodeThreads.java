package io.raftkv.bootstrap.core;

import io.raftkv.application.shard.host.ReplicaHost;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The executors that all groups of a node share.
 *
 * @param watching has the one thread that delivers events to all watchers
 */
public record NodeThreads(ReplicaHost.Threads host, ScheduledExecutorService watching) {}
