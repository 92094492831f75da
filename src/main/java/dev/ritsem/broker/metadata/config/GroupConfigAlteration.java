package dev.ritsem.broker.metadata.config;

import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import java.util.List;

/**
 * A client's request to change a group's configs, not validated yet.
 *
 * @param replaceAll whether configs without an operation are reset to the brokers' value
 */
public record GroupConfigAlteration(
    String group, List<ConfigOperation> operations, boolean replaceAll) {
  public GroupConfigAlteration {
    operations = List.copyOf(operations);
  }
}
