/** The sources of the master keys for encryption at rest. */
@org.jspecify.annotations.NullMarked
module io.raftkv.adapters.keys {
  requires com.fasterxml.jackson.core;
  requires transitive io.raftkv.application;
  requires io.raftkv.trust;
  requires java.net.http;
  requires software.amazon.awssdk.auth;
  requires software.amazon.awssdk.awscore;
  requires software.amazon.awssdk.core;
  requires software.amazon.awssdk.http;
  requires software.amazon.awssdk.http.urlconnection;
  requires software.amazon.awssdk.identity.spi;
  requires software.amazon.awssdk.profiles;
  requires software.amazon.awssdk.regions;
  requires software.amazon.awssdk.retries.api;
  requires software.amazon.awssdk.services.kms;
  requires software.amazon.awssdk.utils;
  requires static transitive org.jspecify;

  exports io.raftkv.adapters.keys;
}
