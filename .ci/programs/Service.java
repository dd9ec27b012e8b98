package service;

import io.raftkv.member.RaftKvMember;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;

/** A program with a member inside. */
public final class Service {
  private Service() {}

  public static void main(String[] arguments) throws Exception {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    String value;
    try (RaftKvMember member =
        RaftKvMember.builder("a", Files.createTempDirectory(Path.of("."), "member"))
            .members("a=127.0.0.1:" + port)
            .start()) {
      member.ready().join();
      member.client().put("greeting", "hello");
      value = member.client().get("greeting").orElseThrow().utf8();
    }
    System.out.println("a member has " + value);
  }
}
