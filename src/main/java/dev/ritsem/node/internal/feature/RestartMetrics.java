package dev.ritsem.node.internal.feature;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.metrics.RateMeter;
import dev.ritsem.broker.supervision.Restarts;
import java.util.List;

/** How often actors have failed, and how often that has restarted the node. */
final class RestartMetrics implements MetricsSource {
  private final Clock clock;
  private final RateMeter ofActors;
  private final RateMeter ofNode;
  private final List<MetricTable<?>> tables;

  RestartMetrics(Restarts restarts, Clock clock) {
    this.clock = clock;
    this.ofActors = new RateMeter(restarts::actorCount);
    this.ofNode = new RateMeter(restarts::nodeCount);
    this.tables =
        List.of(
            MetricTable.ofOne(restarts)
                .meter(bean("ActorRestartsPerSec"), row -> ofActors)
                .meter(bean("NodeRestartsPerSec"), row -> ofNode));
  }

  private static MetricName bean(String name) {
    return MetricName.of("ritsem.server", "Supervision", "Value").tagged("name", name);
  }

  @Override
  public List<MetricTable<?>> tables() {
    return tables;
  }

  @Override
  public void sample() {
    long now = clock.nanoTime();
    ofActors.sample(now);
    ofNode.sample(now);
  }
}
