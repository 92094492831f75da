package dev.ritsem.node.internal.memory;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.metrics.RateMeter;
import java.util.List;

/** The metrics of the memory budget. */
public final class MemoryMetrics implements MetricsSource {
  private final Clock clock;
  private final RateMeter refusals;
  private final RateMeter evictions;
  private final List<MetricTable<?>> tables;

  public MemoryMetrics(MemoryBudget budget, Clock clock) {
    this.clock = clock;
    this.refusals = new RateMeter(budget::refusals);
    this.evictions = new RateMeter(budget.transients()::lostClaims);
    this.tables =
        List.of(
            MetricTable.ofOne(budget)
                .gauge(bean("LimitBytes"), MemoryBudget::limit)
                .gauge(bean("UsedBytes"), MemoryBudget::used)
                .meter(bean("RefusalsPerSec"), row -> refusals)
                .meter(bean("EvictionsPerSec"), row -> evictions),
            new MetricTable<MemoryUse>(
                    List.of("use"),
                    MetricTable.Rows.<MemoryUse>searching(
                            () -> List.of(MemoryUse.values()),
                            use -> List.of(LetterCase.lower(use.name())))
                        .changingWith(List::of))
                .gauge(bean("DurableBytes"), budget::used));
  }

  private static MetricName bean(String name) {
    return MetricName.of("ritsem.server", "MemoryBudget", "Value").tagged("name", name);
  }

  @Override
  public List<MetricTable<?>> tables() {
    return tables;
  }

  @Override
  public void sample() {
    long now = clock.nanoTime();
    refusals.sample(now);
    evictions.sample(now);
  }
}
