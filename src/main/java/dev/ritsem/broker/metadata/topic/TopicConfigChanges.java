package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.KeyIndexRules;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigDifference;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.DuplicateNames;
import dev.ritsem.broker.metadata.controller.PolicyCheck;
import dev.ritsem.broker.metadata.controller.PolicyVerdicts;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.wire.calls.LinkConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The controller's logic for changes of topic configs (KIP-339). The resulting configs are
 * validated together; the operations on one topic are atomic.
 */
final class TopicConfigChanges {
  private final TopicConfigRules rules;

  TopicConfigChanges(TopicConfigRules rules) {
    this.rules = rules;
  }

  ControllerResult<List<TopicResult>> alter(
      ClusterImage image,
      List<ConfigAlteration> alterations,
      boolean validateOnly,
      PolicyVerdicts policies) {
    checkSize(alterations);
    Set<String> repeated =
        DuplicateNames.in(alterations.stream().map(ConfigAlteration::topic).toList());
    List<TopicResult> results = new ArrayList<>();
    List<MetadataEvent> events = new ArrayList<>();
    LargeTopicConfigs large = new LargeTopicConfigs(image);
    for (ConfigAlteration alteration : alterations) {
      try {
        if (repeated.contains(alteration.topic())) {
          throw WireException.invalidRequest("Each resource must appear at most once.");
        }
        Map<String, String> after = alter(image, alteration);
        TopicImage topic = require(image, alteration.topic());
        policies.requireConfigs(
            PolicyCheck.Resource.TOPIC,
            topic.name(),
            ConfigOperation.keys(alteration.operations()),
            topic.configs(),
            after);
        large.take(topic.configs(), after);
        ConfigDifference.addEvent(
            topic.configs(),
            after,
            (set, removed) -> new TopicConfigsChanged(topic.id(), set, removed),
            events);
        results.add(
            TopicResult.success(
                topic.name(),
                topic.id(),
                topic.partitions().size(),
                topic.replicationFactor(),
                Map.of()));
      } catch (WireException e) {
        results.add(
            TopicResult.failure(alteration.topic(), TopicId.ZERO, e.error(), e.getMessage()));
      }
    }
    RequestLimits.checkEvents(events);
    checkResult(events);
    return new ControllerResult<>(validateOnly ? List.of() : events, results);
  }

  static void checkSize(List<ConfigAlteration> alterations) {
    RequestLimits.checkEntries(alterations);
    RequestLimits.checkText(
        alterations.stream().mapToLong(one -> ConfigOperation.textOf(one.operations())).sum());
  }

  // Appending to a list writes the whole list, so the result can be larger than the request.
  private static void checkResult(List<MetadataEvent> events) {
    long chars = 0;
    for (MetadataEvent event : events) {
      if (event instanceof TopicConfigsChanged changed) {
        chars += changed.set().values().stream().mapToLong(String::length).sum();
      }
    }
    RequestLimits.checkText(chars);
  }

  private Map<String, String> alter(ClusterImage image, ConfigAlteration alteration) {
    ConfigOperation.check(alteration.operations());
    TopicImage topic = TopicsImage.of(image).find(alteration.topic());
    Map<String, String> present = topic == null ? Map.of() : topic.configs();
    Map<String, String> after = new TreeMap<>(present);
    if (alteration.replaceAll()) {
      after.keySet().retainAll(LinkConfigs.ALL);
    }
    for (ConfigOperation operation : alteration.operations()) {
      String value = operation.applyTo(list(image, operation.key(), present));
      if (value == null) {
        after.remove(operation.key());
      } else {
        after.put(operation.key(), value);
      }
    }
    if (alteration.topic().isEmpty()) {
      throw WireException.invalidRequest("Default topic resources are not allowed.");
    }
    TopicNames.validate(alteration.topic());
    MirrorTopics.checkSameLink(present, after);
    rules.validate(after);
    rules.validateChange(present, after);
    SchemasTopic.checkConfigs(alteration.topic(), after);
    if (topic != null) {
      KeyIndexRules.validateChange(present, after);
      checkRacks(image, topic, after);
    }
    return KeyIndexRules.complete(alteration.topic(), after);
  }

  /** Only a higher minimum is checked, so that a topic in too few racks can still be changed. */
  private void checkRacks(ClusterImage image, TopicImage topic, Map<String, String> after) {
    InSyncRacks racks = InSyncRacks.of(image, after, rules);
    if (racks.minimum() > InSyncRacks.of(image, topic.configs(), rules).minimum()) {
      racks.checkAll(topic.name(), 0, topic.partitions(), ErrorCode.INVALID_CONFIG);
    }
  }

  /** The elements of a list, which may be the broker's; null for other configs. */
  private @Nullable String list(ClusterImage image, String key, Map<String, String> present) {
    if (!rules.isList(key)) {
      return null;
    }
    String own = present.get(key);
    return Objects.requireNonNullElse(own == null ? rules.brokerValue(image, key) : own, "");
  }

  private static TopicImage require(ClusterImage image, String name) {
    TopicImage topic = TopicsImage.of(image).find(name);
    if (topic == null) {
      throw new WireException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "The topic '" + name + "' does not exist.");
    }
    return topic;
  }
}
