package dev.ritsem.broker.metadata.config;

import java.util.Map;

/**
 * The validation of group configs. The group coordinator, which uses the configs, implements it.
 */
@FunctionalInterface
public interface GroupConfigRules {
  /**
   * Validates all configs of a group, each by itself and in combination.
   *
   * @throws dev.ritsem.base.WireException with INVALID_CONFIG and a text for the client
   */
  void validate(Map<String, String> overrides);
}
