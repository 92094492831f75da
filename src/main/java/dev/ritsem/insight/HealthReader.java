package dev.ritsem.insight;

import dev.ritsem.insight.LogDirectoryReader.LogDirectories;
import dev.ritsem.model.Clock;
import java.util.concurrent.CompletionStage;

/**
 * Reads everything that the health of a cluster depends on. Each reading compares lag with the one
 * before.
 */
public final class HealthReader {
  private final ClusterReader cluster;
  private final GroupReader groups;

  public HealthReader(ClusterReader cluster, Clock clock) {
    this.cluster = cluster;
    this.groups = new GroupReader(cluster, clock);
  }

  /** The health in this state. What a broker does not tell is a problem of its own. */
  public CompletionStage<Health> read(ClusterState state) {
    CompletionStage<LogDirectories> disks = cluster.logDirectories(state);
    return disks
        .thenCombine(groups.read(state), (known, lags) -> Health.of(state, known, lags))
        .thenCombine(new ConnectorReader(cluster).read(state), Health::with)
        .thenCombine(new Balancing(cluster).status(state), Health::with);
  }
}
