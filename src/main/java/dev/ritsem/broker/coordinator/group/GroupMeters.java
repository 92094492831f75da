package dev.ritsem.broker.coordinator.group;

import dev.ritsem.broker.coordinator.group.classic.ClassicGroup;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent.OffsetCommitted;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent.OffsetRemoved;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import dev.ritsem.broker.metrics.Meter;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.Metrics;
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
      rebalances.forEach((type, meter) -> {
        if (type.rebalance().test(event)) {
          meter.mark();
        }
      });
    }
  }
}
