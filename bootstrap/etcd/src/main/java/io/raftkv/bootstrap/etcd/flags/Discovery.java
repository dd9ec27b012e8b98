package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.application.api.admin.Registration;
import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.Settings;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the first members of a new cluster in DNS or at a discovery service. Used once. */
final class Discovery {
  private static final String LIST = "initial-cluster";
  private static final String SRV = "discovery-srv";

  private final EtcdFlags flags;
  private final Map<String, String> environment;
  private final @Nullable SrvRecords records;
  private final @Nullable DiscoveryService service;

  /** Checks the flags. Reads no file, and calls nobody. */
  Discovery(EtcdFlags flags, Map<String, String> environment) throws ConfigException {
    this.flags = flags;
    this.environment = environment;
    List<String> ways =
        Stream.of(LIST, SRV, DiscoveryService.ENDPOINTS).filter(flags::has).toList();
    if (ways.size() > 1) {
      throw flags.error(
          ways.get(1), flags.origin(ways.getFirst()) + " also names the members; keep one of them");
    }
    if (flags.has(DiscoveryService.ENDPOINTS) != flags.has(DiscoveryService.TOKEN)) {
      throw new ConfigException("--discovery-endpoints and --discovery-token need each other");
    }
    records =
        flags.has(SRV)
            ? new SrvRecords(flags.text(SRV, ""), flags.text("discovery-srv-name", ""))
            : null;
    service = flags.has(DiscoveryService.TOKEN) ? new DiscoveryService(flags) : null;
  }

  /** Returns whether the flags leave the list of members to a discovery. */
  static boolean replacesList(EtcdFlags flags) {
    return !flags.has(LIST)
        && Stream.of(SRV, DiscoveryService.ENDPOINTS, "discovery").anyMatch(flags::has);
  }

  /** Returns the configuration with the discovered members, if the node needs them. Blocks. */
  Configuration complete(Configuration configuration, String nodeId, boolean knowsMembers)
      throws ConfigException {
    if (replacesList(flags)
        && !knowsMembers
        && !configuration.value(MemberSettings.AWAIT_ADMISSION)) {
      return discovered(configuration);
    }
    return SrvRecords.isNodeId(nodeId)
        ? new EtcdTranslation(flags, nodeId).translate(environment)
        : configuration;
  }

  private Configuration discovered(Configuration configuration) throws ConfigException {
    List<String> own = EtcdSettings.peerUrls(configuration);
    String nodeId = configuration.value(Settings.NODE_ID);
    if (records != null) {
      List<String> urls = records.peerUrls();
      nodeId = SrvRecords.nodeIdOf(ownUrl(urls, own));
      flags.put(
          LIST,
          urls.stream()
              .map(url -> SrvRecords.nodeIdOf(url) + "=" + url)
              .collect(Collectors.joining(",")),
          flags.origin(SRV));
    } else if (service != null) {
      String origin = flags.origin(DiscoveryService.TOKEN);
      flags.put(LIST, service.join(flags.text("name", "default"), own), origin);
      flags.put("initial-cluster-token", flags.peek(DiscoveryService.TOKEN), origin);
    } else {
      throw flags.error(
          "discovery",
          "version 2 of discovery is gone, so each member would create a cluster of its own; use"
              + " --initial-cluster or --discovery-endpoints");
    }
    return new EtcdTranslation(flags, nodeId).translate(environment);
  }

  private String ownUrl(List<String> urls, List<String> own) throws ConfigException {
    List<String> addresses = own.stream().map(Registration::addressOf).toList();
    List<String> found =
        urls.stream()
            .filter(url -> SrvRecords.isAmong(Registration.addressOf(url), addresses))
            .toList();
    if (found.size() != 1) {
      throw flags.error(
          SRV, "exactly one of the SRV records " + urls + " must lead to this member's " + own);
    }
    return found.getFirst();
  }
}
