package dev.ritsem.broker.metadata.topic;

import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The validation of topic configs. The log, which uses the configs, implements it. */
public interface TopicConfigRules {
  /**
   * Validates all configs of a topic, each by itself and in combination.
   *
   * @throws dev.ritsem.base.WireException with INVALID_CONFIG and a text for the client
   */
  void validate(Map<String, String> overrides);

  /**
   * Validates the step from one state to the next, after {@link #validate}.
   *
   * @throws dev.ritsem.base.WireException with INVALID_CONFIG and a text for the client
   */
  default void validateChange(Map<String, String> before, Map<String, String> after) {}

  /** Whether the config is a list, to which elements can be appended. False for unknown keys. */
  boolean isList(String key);

  /**
   * The broker's value, which applies to topics without this config; null if there is none.
   *
   * @param image that is being decided on. After a start the node's published one is still empty
   */
  @Nullable String brokerValue(ClusterImage image, String key);
}
