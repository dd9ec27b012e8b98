package io.raftkv.bootstrap.node;

/** The hosts at which clients reach this node, for each protocol, as far as the node can know. */
public record AdvertisedHosts(String http, String grpc, String etcd) {}
