package dev.ritsem.client.internal.diagnostics;

import java.util.List;

/**
 * What runs in Kafka Connect.
 *
 * @param connectors by name
 * @param missing why there may be more; empty if these are all
 */
public record Connectors(List<ConnectorStatus> connectors, String missing) {
  /** Without Kafka Connect, and before the first reading. */
  public static final Connectors NONE = new Connectors(List.of(), "");

  public Connectors {
    connectors = List.copyOf(connectors);
  }

  /** What does nothing until it is started again, each with its cause in one line. */
  List<String> failed() {
    return connectors.stream()
        .flatMap(connector ->
            connector.failed().stream()
                .map(part ->
                    "%s%s: %s"
                        .formatted(
                            connector.name(),
                            part.task() == null ? "" : " task " + part.task(),
                            part.error())))
        .toList();
  }
}
