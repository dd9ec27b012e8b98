package io.raftkv.bootstrap.tools;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.doctor.Doctor;
import io.raftkv.bootstrap.doctor.Finding;
import io.raftkv.bootstrap.doctor.Finding.Level;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.folder.MemberLayout;
import io.raftkv.bootstrap.tools.text.Quoted;
import io.raftkv.bootstrap.tools.text.ReportText;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/** The command that checks what a server needs, and advises what to change. */
@Command(
    name = "doctor",
    header = "Checks what a server needs: settings, machine, disk, network.",
    description = {
      "Takes the same --config, flags and environment variables as the server, and checks whether"
          + " it would run well on this machine. Looks for insecure or unwise settings, and checks"
          + " memory, open files, the disk's free space and speed, ports, certificates, the other"
          + " nodes, backups, the clock, and the alarms of running nodes. Changes nothing, and may run while the server runs.",
      ""
    },
    customSynopsis = "raftkv doctor [--json] [--config=PATH] [FLAG OF THE SERVER...]",
    footer = {
      "",
      "Exit codes: 0 no failures, but perhaps warnings; 1 a check failed; 2 usage, or a"
          + " configuration that the server refuses.",
      "",
      "Examples:",
      "  raftkv doctor --config /etc/raftkv/kvstore.yaml",
      "  raftkv doctor --json --storage.data-dir /var/lib/raftkv"
    })
final class DoctorCommand implements Callable<Integer> {
  private static final String INDENT = "      ";

  private final ToolContext tools;

  @Option(names = "--json", description = "print one JSON object instead of text")
  private boolean json;

  @Unmatched private List<String> flags = new ArrayList<>();

  DoctorCommand(ToolContext tools) {
    this.tools = tools;
  }

  @Override
  public Integer call() throws IOException {
    List<Finding> findings = new ArrayList<>();
    new Doctor(configuration(), System.getenv())
        .run(
            finding -> {
              findings.add(finding);
              if (!json) {
                tools.print(text(finding));
              }
            });
    tools.print(List.of(json ? object(findings) : summary(findings)));
    return count(findings, Level.FAIL) == 0 ? 0 : ToolException.FAILED;
  }

  private Configuration configuration() {
    String[] arguments = flags.toArray(String[]::new);
    return switch (ConfigSource.inspect(arguments, System.getenv(), NodeVersion.current())) {
      case ConfigOutcome.Run(Configuration configuration) -> MemberLayout.located(configuration);
      case ConfigOutcome.Refused(String line) -> throw new ToolException(ToolException.USAGE, line);
      case ConfigOutcome.Print _ ->
          throw new ToolException(
              ToolException.USAGE,
              "--version and --print-config are for the server: see kvstore --help");
    };
  }

  private static List<String> text(Finding finding) {
    List<String> lines = new ArrayList<>();
    String level = word(finding.level());
    lines.add(
        level
            + " ".repeat(INDENT.length() - level.length())
            + Quoted.line(finding.subject() + ": " + finding.text()));
    if (!finding.advice().isEmpty()) {
      lines.add(INDENT + "-> " + Quoted.line(finding.advice()));
    }
    return lines;
  }

  private static String word(Level level) {
    return level.name().toLowerCase(Locale.ROOT);
  }

  private static long count(List<Finding> findings, Level level) {
    return findings.stream().filter(finding -> finding.level() == level).count();
  }

  private static String summary(List<Finding> findings) {
    return count(findings, Level.OK)
        + " ok, "
        + ReportText.count(count(findings, Level.WARN), "warning")
        + ", "
        + ReportText.count(count(findings, Level.FAIL), "failure");
  }

  private static String object(List<Finding> findings) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = new JsonFactory().createGenerator(text)) {
      out.writeStartObject();
      for (Level level : Level.values()) {
        out.writeNumberField(word(level), count(findings, level));
      }
      out.writeArrayFieldStart("findings");
      for (Finding finding : findings) {
        out.writeStartObject();
        out.writeStringField("level", word(finding.level()));
        out.writeStringField("subject", finding.subject());
        out.writeStringField("text", finding.text());
        out.writeStringField("advice", finding.advice());
        out.writeEndObject();
      }
      out.writeEndArray();
      out.writeEndObject();
    }
    return text.toString();
  }
}
