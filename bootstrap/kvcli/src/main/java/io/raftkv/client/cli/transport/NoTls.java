package io.raftkv.client.cli.transport;

import java.security.Provider;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * The TLS context of a client that speaks only plain HTTP. It supports no protocol, and creates no
 * connection. The JDK's own context would first load its ciphers and all trusted certificates.
 */
final class NoTls extends SSLContextSpi {
  private static final String NAME = "none";

  private NoTls() {}

  static SSLContext context() {
    return new SSLContext(new NoTls(), new Provider(NAME, "1", "no TLS") {}, NAME) {};
  }

  @Override
  protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {}

  @Override
  protected SSLParameters engineGetDefaultSSLParameters() {
    return new SSLParameters(new String[0], new String[0]);
  }

  @Override
  protected SSLParameters engineGetSupportedSSLParameters() {
    return engineGetDefaultSSLParameters();
  }

  @Override
  protected SSLEngine engineCreateSSLEngine() {
    throw unavailable();
  }

  @Override
  protected SSLEngine engineCreateSSLEngine(String host, int port) {
    throw unavailable();
  }

  @Override
  protected SSLSocketFactory engineGetSocketFactory() {
    throw unavailable();
  }

  @Override
  protected SSLServerSocketFactory engineGetServerSocketFactory() {
    throw unavailable();
  }

  @Override
  protected SSLSessionContext engineGetClientSessionContext() {
    throw unavailable();
  }

  @Override
  protected SSLSessionContext engineGetServerSessionContext() {
    throw unavailable();
  }

  private static IllegalStateException unavailable() {
    return new IllegalStateException("this client was created for servers without TLS");
  }
}
