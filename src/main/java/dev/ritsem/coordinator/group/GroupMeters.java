package dev.ritsem.coordinator.group;

import dev.ritsem.coordinator.group.classic.ClassicGroup;
import dev.ritsem.coordinator.group.record.GroupEvent;
import dev.ritsem.coordinator.group.record.OffsetEvent.OffsetCommitted;
import dev.ritsem.coordinator.group.record.OffsetEvent.OffsetRemoved;
import dev.ritsem.coordinator.group.type.GroupType;
import dev.ritsem.metrics.Meter;
import dev.ritsem.metrics.MetricName;
import dev.ritsem.metrics.Metrics;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Event rates of this broker's groups, under the names of Kafka's group coordinator metrics.
 * Thread-safe.
 */
public final class GroupMeters {
  private static final MetricName NAME =
      MetricName.of("kafka.server", "group-coordinator-metrics", "");

  private final Meter commits;
  private final Meter expirations;
  private final Meter deletions;
  private final Map<GroupType, Meter> rebalances = new LinkedHashMap<>();

  public GroupMeters(Metrics metrics) {
    this.commits = meter(metrics, "offset-commit");
    this.expirations = meter(metrics, "offset-expiration");
    this.deletions = meter(metrics, "offset-deletion");
    for (GroupType type : GroupTypes.ALL) {
      String name = type.equals(ClassicGroup.TYPE) ? "group-completed" : type.text() + "-group";
      rebalances.put(type, meter(metrics, name + "-rebalance"));
    }
  }

  private static Meter meter(Metrics metrics, String name) {
    return metrics.meter(NAME.attribute(name + "-count"), NAME.attribute(name + "-rate"));
  }

  /**
   * Counts a new event.
   *
   * @param expiring whether a removed offset is removed because it expired
   */
  void written(GroupEvent event, boolean expiring) {
    if (event instanceof OffsetCommitted) {
      commits.mark();
    } else if (event instanceof OffsetRemoved) {
      (expiring ? expirations : deletions).mark();
    } else {
      rebalances.forEach(
          (type, meter) -> {
            if (type.rebalance().test(event)) {
              meter.mark();
            }
          });
    }
  }
}
