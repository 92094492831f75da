package dev.ritsem.broker.metadata.config;

import dev.ritsem.broker.metadata.config.ConfigRequest.AlterBrokerConfigs;
import dev.ritsem.broker.metadata.config.ConfigRequest.AlterGroupConfigs;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.SubjectControl;

/** The controller's decisions about broker and group configs. */
public final class ConfigControl implements SubjectControl {
  private final BrokerConfigChanges brokers;
  private final GroupConfigChanges groups;

  /**
   * @param brokerSettings that can be changed while brokers run
   */
  public ConfigControl(DynamicBrokerSettings brokerSettings, GroupConfigRules groupRules) {
    this.brokers = new BrokerConfigChanges(brokerSettings);
    this.groups = new GroupConfigChanges(groupRules);
  }

  @Override
  public void register(Decisions decisions) {
    decisions.on(
        AlterBrokerConfigs.class,
        (image, request, policies) ->
            brokers.alter(image, request.alterations(), request.validateOnly(), policies));
    decisions.on(
        AlterGroupConfigs.class,
        (image, request, policies) ->
            groups.alter(image, request.alterations(), request.validateOnly(), policies));
  }
}
