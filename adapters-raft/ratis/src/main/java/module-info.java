/**
 * Apache Ratis, with all its jars merged into one module. The published jars cannot be modules,
 * because ratis-server and ratis-server-api share five packages.
 */
module org.apache.ratis {
  requires transitive org.slf4j;
  requires java.logging;
  requires java.management;
  requires java.naming;
  requires java.sql;
  requires jdk.management;
  requires jdk.unsupported;

  exports org.apache.ratis;
  exports org.apache.ratis.client;
  exports org.apache.ratis.client.api;
  exports org.apache.ratis.client.impl;
  exports org.apache.ratis.client.retry;
  exports org.apache.ratis.conf;
  exports org.apache.ratis.datastream;
  exports org.apache.ratis.datastream.impl;
  exports org.apache.ratis.io;
  exports org.apache.ratis.metrics;
  exports org.apache.ratis.proto;
  exports org.apache.ratis.protocol;
  exports org.apache.ratis.protocol.exceptions;
  exports org.apache.ratis.retry;
  exports org.apache.ratis.rpc;
  exports org.apache.ratis.security;
  exports org.apache.ratis.server;
  exports org.apache.ratis.server.api;
  exports org.apache.ratis.server.impl;
  exports org.apache.ratis.server.leader;
  exports org.apache.ratis.server.metrics;
  exports org.apache.ratis.server.protocol;
  exports org.apache.ratis.server.raftlog;
  exports org.apache.ratis.server.raftlog.memory;
  exports org.apache.ratis.server.raftlog.segmented;
  exports org.apache.ratis.server.storage;
  exports org.apache.ratis.server.util;
  exports org.apache.ratis.statemachine;
  exports org.apache.ratis.statemachine.impl;
  exports org.apache.ratis.trace;
  exports org.apache.ratis.util;
  exports org.apache.ratis.util.function;
  exports org.apache.ratis.thirdparty.com.google.protobuf;

  uses org.apache.ratis.metrics.MetricRegistries;
}
