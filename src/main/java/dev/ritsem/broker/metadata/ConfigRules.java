package dev.ritsem.broker.metadata;

import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.config.GroupConfigRules;
import dev.ritsem.broker.metadata.topic.TopicConfigRules;

/**
 * What the controller checks changed configs with.
 *
 * @param brokers the settings that can be changed while brokers run
 */
public record ConfigRules(
    TopicConfigRules topics, DynamicBrokerSettings brokers, GroupConfigRules groups) {}
