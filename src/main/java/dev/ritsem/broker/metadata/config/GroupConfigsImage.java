package dev.ritsem.broker.metadata.config;

import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The configs of groups, which override the brokers' settings (KIP-848). As in Kafka, a group can
 * have configs before it exists and keeps them after its deletion.
 *
 * @param bytes the sum of {@link #bytesOf} for all groups
 */
public record GroupConfigsImage(PersistentMap<String, ConfigsOfGroup> byGroup, long bytes) {
  private static final GroupConfigsImage EMPTY = new GroupConfigsImage(PersistentMap.empty(), 0);

  /** The configs of groups in an image. */
  public static final ImagePart<GroupConfigsImage> PART =
      ImagePart.ofList(
          "groupConfigs",
          EMPTY,
          ConfigsOfGroup.class,
          GroupConfigsImage::all,
          GroupConfigsImage::of,
          ConfigEvent.FORMATS_OF_GROUPS);

  /**
   * The configs of one group.
   *
   * @param configs never empty in an image; ordered by key
   */
  public record ConfigsOfGroup(String group, Map<String, String> configs) {
    public ConfigsOfGroup {
      configs = Collections.unmodifiableMap(new TreeMap<>(configs));
    }
  }

  public static GroupConfigsImage of(ClusterImage image) {
    return image.get(PART);
  }

  /** The image of these groups; the last entry of a group wins. */
  public static GroupConfigsImage of(Collection<ConfigsOfGroup> groups) {
    GroupConfigsImage image = EMPTY;
    for (ConfigsOfGroup group : groups) {
      image = image.with(group.group(), group.configs());
    }
    return image;
  }

  /** The group's configs; empty if there are none. */
  public Map<String, String> configs(String group) {
    ConfigsOfGroup configs = byGroup.get(group);
    return configs == null ? Map.of() : configs.configs();
  }

  /** All groups with configs, ordered by name. */
  public Collection<ConfigsOfGroup> all() {
    return byGroup.values();
  }

  public boolean isEmpty() {
    return byGroup.size() == 0;
  }

  GroupConfigsImage with(String group, Map<String, String> configs) {
    return new GroupConfigsImage(
        configs.isEmpty()
            ? byGroup.remove(group)
            : byGroup.put(group, new ConfigsOfGroup(group, configs)),
        bytes - bytesOf(group, configs(group)) + bytesOf(group, configs));
  }

  /** What the configs of a group take at most, as stored. */
  static long bytesOf(String group, Map<String, String> configs) {
    return configs.isEmpty() ? 0 : CborFields.bytesMax(group) + CborFields.bytesMax(configs);
  }
}
