package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A requested change of a broker's dynamic configs (KIP-226).
 *
 * @param broker null for the configs of all brokers
 * @param replaceAll whether configs without an operation are reset to their default
 */
public record BrokerConfigAlteration(
    @Nullable BrokerId broker, List<ConfigOperation> operations, boolean replaceAll) {
  public BrokerConfigAlteration {
    operations = List.copyOf(operations);
  }
}
