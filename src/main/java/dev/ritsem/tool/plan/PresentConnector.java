package dev.ritsem.tool.plan;

import java.util.SortedMap;

/**
 * A connector of Kafka Connect.
 *
 * @param config its settings by name, with its name and class
 */
public record PresentConnector(SortedMap<String, String> config, WantedConnector.State state) {}
