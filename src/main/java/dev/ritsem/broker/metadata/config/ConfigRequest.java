package dev.ritsem.broker.metadata.config;

import dev.ritsem.broker.metadata.controller.ControllerRequest;
import java.util.List;

/** A request to the controller about broker or group configs. */
public sealed interface ConfigRequest<R> extends ControllerRequest<R> {
  /** Changes dynamic broker configs ({@link DynamicBrokerSettings}). */
  record AlterBrokerConfigs(List<BrokerConfigAlteration> alterations, boolean validateOnly)
      implements ConfigRequest<List<BrokerConfigResult>> {
    @Override
    public void checkSize() {
      BrokerConfigChanges.checkSize(alterations);
    }
  }

  /** Changes the configs of groups, which override the brokers' settings. */
  record AlterGroupConfigs(List<GroupConfigAlteration> alterations, boolean validateOnly)
      implements ConfigRequest<List<GroupConfigResult>> {
    @Override
    public void checkSize() {
      GroupConfigChanges.checkSize(alterations);
    }
  }
}
