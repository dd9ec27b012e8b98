package io.raftkv.bootstrap.etcd.convert;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TlsSettings;
import io.raftkv.bootstrap.tls.NodeCertificates;
import io.raftkv.trust.TlsException;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The checks of one member's flags against the cluster and this machine.
 *
 * @param obstacles receives what would make the swap fail
 * @param unchecked receives what cannot be seen from here
 */
record MemberForecast(Configuration configuration, List<String> obstacles, List<String> unchecked) {
  private static final long MIB = 1 << 20;

  /** The peer address of a member whose flags name none. */
  private static final String DEFAULT_ADDRESS = "localhost:2380";

  /** Checks that the member advertises the address at which the others know it. */
  void checkAddress(List<EtcdMember> members) {
    String name = configuration.value(Settings.NODE_ID);
    String address = configuration.value(Settings.RAFT_ADDR).toString();
    EtcdMember own = members.stream().filter(one -> one.name().equals(name)).findAny().orElse(null);
    if (members.size() < 2) {
      return;
    }
    if (own == null || address.equals(DEFAULT_ADDRESS)) {
      unchecked.add("this member's peer URL, since the flags lack it, or the name of a member");
    } else if (!own.addresses().contains(address)) {
      unchecked.add(
          "whether %s, where the cluster knows %s, leads to %s, which its flags advertise"
              .formatted(own.address(), name, address));
    }
  }

  /** Reads the files of TLS as a start would. */
  void checkCertificates() {
    List<Path> hidden =
        Stream.of(TlsSettings.PEER_CERTIFICATE, TlsSettings.PEER_KEY, TlsSettings.PEER_CA_FILE)
            .flatMap(setting -> configuration.value(setting).stream())
            .collect(Collectors.toCollection(ArrayList::new));
    Stream.of(Settings.TLS_CERTIFICATE, Settings.TLS_KEY, Settings.TLS_CA_FILE)
        .filter(configuration::isSet)
        .forEach(setting -> hidden.add(configuration.value(setting)));
    hidden.removeIf(Files::isReadable);
    if (!hidden.isEmpty()) {
      unchecked.add("the certificates, since " + hidden.getFirst() + " cannot be read here");
      return;
    }
    try {
      NodeCertificates.of(configuration, InstantSource.system()).all().stream()
          .flatMap(tls -> tls.faults().stream())
          .distinct()
          .forEach(obstacles::add);
    } catch (TlsException e) {
      obstacles.add(String.valueOf(e.getMessage()));
    }
  }

  /** Checks that the keys fit into the quota, and the conversion on the disk. */
  void checkRoom(long keyBytes, long diskBytes) {
    long quota = configuration.value(Settings.DISK_QUOTA_BYTES).orElse(0L);
    if (quota > 0 && keyBytes > quota) {
      obstacles.add(
          "the keys count %s MiB here, which is more than --quota-backend-bytes, so writes would be refused"
              .formatted(Math.ceilDiv(keyBytes, MIB)));
    }
    File data = configuration.value(Settings.DATA_DIR).toFile();
    if (!new File(data, "member").isDirectory()) {
      unchecked.add("the free disk, since " + data + " is no directory of etcd here");
    } else if (data.getUsableSpace() < diskBytes) {
      obstacles.add(
          "the disk of %s has only %s MiB free".formatted(data, data.getUsableSpace() / MIB));
    }
  }
}
