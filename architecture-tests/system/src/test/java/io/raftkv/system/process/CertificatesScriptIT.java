package io.raftkv.system.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.harness.ServerProcess;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs deploy/certs.sh with an openssl that has the defaults of macOS. */
final class CertificatesScriptIT {
  @TempDir Path folder;

  /**
   * Creates the certificates. The configuration gives an authority no extensions.
   *
   * @param explicit the pattern of the command lines for which curves are spelled out
   */
  private Path create(String explicit) throws Exception {
    Programs.require("openssl", "openssl");
    Path openssl = Files.createDirectory(folder.resolve("bin")).resolve("openssl");
    Files.writeString(
        openssl,
        """
        #!/bin/bash
        [[ $* != *ec_paramgen_curve* || $* != %s ]] || set -- "$@" -pkeyopt ec_param_enc:explicit
        PATH=${PATH#*:} exec openssl "$@"
        """
            .formatted(explicit));
    assertTrue(openssl.toFile().setExecutable(true));
    Path settings = Files.writeString(folder.resolve("cnf"), "[req]\ndistinguished_name=a\n[a]\n");
    Path certs = folder.resolve("certs");
    try (ServerProcess script =
        ServerProcess.run(
            List.of(Distribution.FOLDER.resolve("deploy/certs.sh").toString(), certs.toString()),
            Map.of(
                "PATH",
                openssl.getParent() + ":" + System.getenv("PATH"),
                "OPENSSL_CONF",
                settings.toString()))) {
      assertEquals(0, script.exitCode(), script.err());
    }
    return certs;
  }

  private ServerProcess serve(Path certs) throws Exception {
    return ServerProcess.launch(
        folder.resolve("data"),
        "--tls.enabled",
        "--tls.cert-file=" + certs.resolve("server-cert.pem"),
        "--tls.key-file=" + certs.resolve("server-key.pem"),
        "--tls.ca-file=" + certs.resolve("ca-cert.pem"));
  }

  @Test
  void javaReadsTheCertificatesAndTheAuthorityIsOne() throws Exception {
    Path certs = create("!(*ec_param_enc*)");
    for (String name : List.of("ca", "server", "client", "node1")) {
      try (InputStream file = Files.newInputStream(certs.resolve(name + "-cert.pem"))) {
        var read =
            (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file);
        assertEquals(name.equals("ca"), read.getBasicConstraints() >= 0, name);
      }
    }
  }

  @Test
  void theServerNamesACurveThatIsSpelledOut() throws Exception {
    try (ServerProcess server = serve(create("*"))) {
      assertEquals(2, server.exitCode());
      assertTrue(server.err().contains("-pkeyopt ec_param_enc:named_curve"), server.err());
    }
  }
}
