package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A change of broker or group configs. */
public interface ConfigEvent extends MetadataEvent {
  /** All formats of broker config events, including old ones. */
  List<EventFormat<?>> FORMATS_OF_BROKERS =
      List.of(new EventFormat<>("broker-configs-changed-1", BrokerConfigsChanged.class));

  /** All formats of group config events, including old ones. */
  List<EventFormat<?>> FORMATS_OF_GROUPS =
      List.of(new EventFormat<>("group-configs-changed-1", GroupConfigsChanged.class));

  /**
   * Configs of one broker or of all brokers were set or reset.
   *
   * @param broker null for all brokers
   * @param set keys and their new values
   * @param removed keys that are no longer set
   */
  record BrokerConfigsChanged(
      @Nullable BrokerId broker, Map<String, String> set, Set<String> removed)
      implements ConfigEvent {
    public BrokerConfigsChanged {
      set = Collections.unmodifiableMap(new TreeMap<>(set));
      removed = Collections.unmodifiableSet(new TreeSet<>(removed));
    }

    @Override
    public long storedBytesMax() {
      return CborFields.bytesMax(set) + CborFields.bytesMax(removed);
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      Map<String, String> next = new TreeMap<>(BrokerConfigsImage.of(image).configs(broker));
      next.putAll(set);
      next.keySet().removeAll(removed);
      return image.with(BrokerConfigsImage.PART, BrokerConfigsImage.of(image).with(broker, next));
    }
  }

  /**
   * Configs of a group were set or reset to the brokers' settings.
   *
   * @param set keys and their new values
   * @param removed keys that are no longer set
   */
  record GroupConfigsChanged(String group, Map<String, String> set, Set<String> removed)
      implements ConfigEvent {
    public GroupConfigsChanged {
      set = Collections.unmodifiableMap(new TreeMap<>(set));
      removed = Collections.unmodifiableSet(new TreeSet<>(removed));
    }

    @Override
    public long storedBytesMax() {
      return CborFields.bytesMax(group) + CborFields.bytesMax(set) + CborFields.bytesMax(removed);
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      Map<String, String> next = new TreeMap<>(GroupConfigsImage.of(image).configs(group));
      next.putAll(set);
      next.keySet().removeAll(removed);
      return image.with(GroupConfigsImage.PART, GroupConfigsImage.of(image).with(group, next));
    }
  }
}
