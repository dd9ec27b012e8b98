package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.application.api.admin.Registration;
import io.raftkv.bootstrap.config.ConfigException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * The SRV records in DNS that list the first members of a cluster.
 *
 * @param name tells the clusters of one domain apart; may be empty
 */
record SrvRecords(String domain, String name) {
  /** Returns the id of the node at this URL. All members must agree on it, and DNS has no names. */
  static String nodeIdOf(String url) {
    return "srv-"
        + UUID.nameUUIDFromBytes(Registration.addressOf(url).getBytes(StandardCharsets.UTF_8));
  }

  static boolean isNodeId(String id) {
    return id.matches("srv-[0-9a-f-]{36}");
  }

  /** Returns whether an address is one of the others, perhaps under another name. */
  static boolean isAmong(String address, List<String> others) {
    return others.contains(address)
        || others.stream()
            .anyMatch(other -> !Collections.disjoint(resolved(address), resolved(other)));
  }

  private static List<String> resolved(String address) {
    int colon = address.lastIndexOf(':');
    try {
      return Stream.of(InetAddress.getAllByName(address.substring(0, colon)))
          .map(host -> host.getHostAddress() + address.substring(colon))
          .toList();
    } catch (UnknownHostException notStartedYet) {
      return List.of();
    }
  }

  /**
   * Returns the members' peer URLs. Fails if a query fails, since a part would be another cluster.
   */
  List<String> peerUrls() throws ConfigException {
    String rest = (name.isEmpty() ? "" : "-" + name) + "._tcp." + domain;
    try {
      for (String suffix : searchSuffixes()) {
        List<String> urls = new ArrayList<>(lookUp("https://", "_etcd-server-ssl" + rest + suffix));
        urls.addAll(lookUp("http://", "_etcd-server" + rest + suffix));
        if (!urls.isEmpty()) {
          return urls.stream().distinct().sorted().toList();
        }
      }
    } catch (NamingException e) {
      throw new ConfigException(
          "the SRV records of " + domain + " cannot be read: " + e.getExplanation());
    }
    throw new ConfigException(
        "DNS has no SRV records for _etcd-server-ssl" + rest + " or _etcd-server" + rest);
  }

  /** Returns the endings to try. The JDK's client ignores the search list, on which pods rely. */
  private List<String> searchSuffixes() {
    try {
      return Stream.concat(
              Stream.of(""),
              Files.readAllLines(Path.of("/etc/resolv.conf")).stream()
                  .filter(line -> line.matches("search\\s.*") && !domain.endsWith("."))
                  .flatMap(line -> Stream.of(line.split("\\s+", 0)).skip(1))
                  .filter(suffix -> !suffix.equals("."))
                  .map(suffix -> "." + suffix))
          .toList();
    } catch (IOException noSearchList) {
      return List.of("");
    }
  }

  @SuppressWarnings("BanJNDI") // the name goes to DNS alone, and only text comes back
  private static List<String> lookUp(String scheme, String service) throws NamingException {
    Properties settings = new Properties();
    settings.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    DirContext dns = new InitialDirContext(settings);
    try {
      Attribute records = dns.getAttributes(service, new String[] {"SRV"}).get("SRV");
      List<String> urls = new ArrayList<>();
      for (int i = 0; records != null && i < records.size(); i++) {
        String[] fields = records.get(i).toString().split(" ", 4); // priority, weight, port, host
        String url =
            scheme + fields[3].toLowerCase(Locale.ROOT).replaceFirst("\\.$", "") + ":" + fields[2];
        if (!Registration.areValid(List.of(url))) {
          throw new NamingException("a record of " + service + " has no valid host and port");
        }
        urls.add(url);
      }
      return urls;
    } catch (NameNotFoundException none) {
      return List.of();
    } finally {
      dns.close();
    }
  }
}
