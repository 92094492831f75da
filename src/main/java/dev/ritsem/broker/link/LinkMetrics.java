package dev.ritsem.broker.link;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.wire.calls.LinkState;
import dev.ritsem.wire.calls.LinksReport.Entry;
import dev.ritsem.wire.calls.LinksReport.Progress;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** What this broker knows about each link. Thread-safe. */
public final class LinkMetrics implements MetricsSource {
  private final RunningLinks links;
  private final MetricTable<Entry> table;
  private volatile List<Entry> entries = List.of();

  public LinkMetrics(RunningLinks links) {
    this.links = links;
    this.table =
        new MetricTable<Entry>(
                List.of("link"),
                MetricTable.Rows.searching(
                    () -> entries, link -> List.of(link.definition().name())))
            .gauge(name("LagRecords"), link -> known(link, Progress::lagRecords).sum())
            .gauge(
                name("MaxLagSeconds"),
                link -> known(link, Progress::lagMs).max().orElse(0) / 1000.0)
            .gauge(name("PartitionsWithUnknownLag"), link -> count(link, one -> one.lagMs() < 0))
            .gauge(name("StoppedPartitions"), link -> count(link, Progress::isStopped))
            .gauge(name("Problems"), LinkMetrics::problems)
            .gauge(name("Paused"), link -> link.state() == LinkState.PAUSED ? 1 : 0);
  }

  private static MetricName name(String name) {
    return MetricName.of("ritsem.server", "Link", "Value").tagged("name", name);
  }

  private static LongStream known(Entry link, ToLongFunction<Progress> figure) {
    return link.partitions().stream().mapToLong(figure).filter(value -> value >= 0);
  }

  private static long count(Entry link, Predicate<Progress> condition) {
    return link.partitions().stream().filter(condition).count();
  }

  private static long problems(Entry link) {
    return count(link, one -> !one.problem().isEmpty())
        + (link.sync() == null ? 0 : link.sync().problems().size());
  }

  @Override
  public List<MetricTable<?>> tables() {
    return List.of(table);
  }

  @Override
  public void sample() {
    Callbacks.logFailure(links.describe().thenAccept(report -> entries = report.links()));
  }
}
