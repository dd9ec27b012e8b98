/** The storage of backups in folders and S3, and their encryption. */
@org.jspecify.annotations.NullMarked
module io.raftkv.adapters.backup {
  requires com.exceptionfactory.jagged;
  requires com.exceptionfactory.jagged.framework;
  requires com.exceptionfactory.jagged.x25519;
  requires transitive io.raftkv.application;
  requires io.raftkv.trust;
  requires software.amazon.awssdk.auth;
  requires software.amazon.awssdk.awscore;
  requires software.amazon.awssdk.core;
  requires software.amazon.awssdk.http;
  requires software.amazon.awssdk.http.urlconnection;
  requires software.amazon.awssdk.identity.spi;
  requires software.amazon.awssdk.regions;
  requires software.amazon.awssdk.retries;
  requires software.amazon.awssdk.retries.api;
  requires software.amazon.awssdk.services.s3;
  requires static transitive org.jspecify;

  exports io.raftkv.adapters.backup;
}
