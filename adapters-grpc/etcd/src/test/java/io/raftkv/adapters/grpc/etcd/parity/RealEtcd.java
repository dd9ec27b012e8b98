package io.raftkv.adapters.grpc.etcd.parity;

import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.nio.file.Path;

/** A process of etcd on loopback ports, with an empty store. */
final class RealEtcd implements AutoCloseable {
  final int port = LoopbackPort.next();
  private final Process process;

  RealEtcd(String program, Path folder) throws IOException {
    String clients = "http://127.0.0.1:" + port;
    String peers = "http://127.0.0.1:" + LoopbackPort.next();
    process =
        new ProcessBuilder(
                program,
                "--data-dir=" + folder.resolve("data"),
                "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients,
                "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers,
                "--initial-cluster=default=" + peers,
                "--bcrypt-cost=4",
                "--unsafe-no-fsync")
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
