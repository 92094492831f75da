package dev.ritsem.broker.metadata.controller;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A valid change that the operator's {@link Policies} may refuse. Checks are ordered by name only,
 * so that hash tables stay fast if a client chooses names with equal hashes.
 */
public sealed interface PolicyCheck {
  /**
   * A new topic.
   *
   * @param assignments the brokers of each partition if the client chose them, otherwise empty
   */
  record NewTopicCheck(
      String name,
      int partitions,
      int replicationFactor,
      List<List<Integer>> assignments,
      Map<String, String> configs)
      implements PolicyCheck, Comparable<NewTopicCheck> {
    @Override
    public int compareTo(NewTopicCheck other) {
      return name.compareTo(other.name);
    }
  }

  /**
   * New configs of a resource.
   *
   * @param name empty for all brokers
   * @param changed the new values; null for configs that are reset
   */
  record ConfigCheck(Resource resource, String name, Map<String, @Nullable String> changed)
      implements PolicyCheck, Comparable<ConfigCheck> {
    @Override
    public int compareTo(ConfigCheck other) {
      return name.compareTo(other.name);
    }

    /** The configs among the named ones that differ; all of a broker, as in Kafka. */
    public static ConfigCheck of(
        Resource resource,
        String name,
        Collection<String> named,
        Map<String, String> before,
        Map<String, String> after) {
      Map<String, @Nullable String> changed = new TreeMap<>();
      for (String key : named) {
        if (resource == Resource.BROKER || !Objects.equals(before.get(key), after.get(key))) {
          changed.put(key, after.get(key));
        }
      }
      return new ConfigCheck(resource, name, Collections.unmodifiableMap(changed));
    }
  }

  /** The kinds of resources with configs. */
  enum Resource {
    TOPIC,
    BROKER,
    GROUP,
    CLIENT_METRICS
  }
}
