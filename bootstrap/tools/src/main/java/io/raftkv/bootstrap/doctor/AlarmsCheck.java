package io.raftkv.bootstrap.doctor;

import io.raftkv.application.api.admin.AlarmCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The check of the running nodes' own alarms, such as a full store or differing JWT secrets. */
final class AlarmsCheck implements Check {
  private static final String SUBJECT = "alarms";

  private final RunningNodes runningNodes;

  AlarmsCheck(RunningNodes runningNodes) {
    this.runningNodes = runningNodes;
  }

  @Override
  public List<Finding> check() {
    Map<String, RunningNodes.Node> nodes = new LinkedHashMap<>(); // the settings may name one twice
    runningNodes.here().ifPresent(node -> nodes.put(node.address(), node));
    runningNodes.others().forEach(node -> nodes.put(node.address(), node));
    return nodes.isEmpty()
        ? List.of(Finding.ok(SUBJECT, "not checked: no node answers"))
        : nodes.values().stream().map(AlarmsCheck::evaluate).toList();
  }

  private static Finding evaluate(RunningNodes.Node node) {
    return node.alarms().isEmpty()
        ? Finding.ok(SUBJECT, node.address() + " has none")
        : Finding.warn(
            SUBJECT,
            node.address()
                + " says: "
                + node.alarms().stream().map(AlarmCode::summary).collect(Collectors.joining("; ")),
            "kvcli cluster status says since when, and what to do");
  }
}
