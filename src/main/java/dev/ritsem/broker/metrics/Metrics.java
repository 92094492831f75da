package dev.ritsem.broker.metrics;

import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Supplier;

/**
 * The metrics of a node. {@link MetricsObserver}s show them. Names are unique: a new metric
 * replaces the one of the same name, as after a restart of the node. Thread-safe.
 */
public final class Metrics {
  private final Map<MetricName, Entry> entries = new LinkedHashMap<>();
  private final Map<MetricName, Meter> meters = new LinkedHashMap<>();
  private final List<MetricsObserver> observers = new ArrayList<>();
  private final List<MetricsSource> sources = new ArrayList<>();

  private record Entry(Kind kind, Supplier<? extends Number> value) {}

  /**
   * Makes a meter; the one of that name, if there is one already.
   *
   * @param count the name of the number of events
   * @param rate the name of the number of events per second
   */
  public synchronized Meter meter(MetricName count, MetricName rate) {
    Meter known = meters.get(count);
    if (known != null) {
      return known;
    }
    Meter meter = new Meter();
    meters.put(count, meter);
    add(count, Kind.COUNT, meter::count);
    add(rate, Kind.GAUGE, meter::perSecond);
    return meter;
  }

  /**
   * Makes a gauge.
   *
   * @param value read by any thread; must not block
   */
  public synchronized void gauge(MetricName name, Supplier<? extends Number> value) {
    remove(name);
    add(name, Kind.GAUGE, value);
  }

  /** Forgets a gauge, if there is one of that name. */
  public synchronized void remove(MetricName name) {
    if (entries.remove(name) != null) {
      observers.forEach(observer -> observer.removed(name));
    }
  }

  /** Adds a source that is sampled together with the meters. */
  public synchronized void add(MetricsSource source) {
    sources.add(source);
  }

  /** Removes all sources and their metrics: the node that they belong to has ended. */
  public void removeSources() {
    List<MetricsSource> removed;
    synchronized (this) {
      removed = List.copyOf(sources);
      sources.clear();
    }
    removed.forEach(MetricsSource::close);
  }

  /** The tables of all sources. */
  public synchronized List<MetricTable<?>> tables() {
    List<MetricTable<?>> tables = new ArrayList<>();
    sources.forEach(source -> tables.addAll(source.tables()));
    return tables;
  }

  /** One value of a table; empty if there is no such row, or it has no value at the moment. */
  public OptionalDouble value(MetricName column, List<String> key) {
    return tables().stream()
        .flatMapToDouble(table -> table.value(column, key))
        .filter(value -> !Double.isNaN(value))
        .findFirst();
  }

  /** Samples the meters and sources; called every few seconds. */
  public void sample(long nanoTime) {
    List<MetricsSource> sampled;
    synchronized (this) {
      meters.values().forEach(meter -> meter.sample(nanoTime));
      sampled = List.copyOf(sources);
    }
    // Not under the lock: sources add and remove metrics from threads of their own.
    sampled.forEach(MetricsSource::sample);
    List<MetricTable<?>> tables = tables();
    List<MetricsObserver> notified;
    synchronized (this) {
      notified = List.copyOf(observers);
    }
    notified.forEach(observer -> observer.sampled(tables));
  }

  /** Reports all metrics to an observer, and from now on their changes. */
  public synchronized void observe(MetricsObserver observer) {
    observers.add(observer);
    report(observer);
    observer.sampled(tables());
  }

  /** Reports all metrics once. */
  public synchronized void report(MetricsObserver observer) {
    entries.forEach((name, entry) -> observer.added(name, entry.kind(), entry.value()));
  }

  /** Stops reporting to an observer. */
  public synchronized void forget(MetricsObserver observer) {
    observers.remove(observer);
  }

  private void add(MetricName name, Kind kind, Supplier<? extends Number> value) {
    entries.put(name, new Entry(kind, value));
    observers.forEach(observer -> observer.added(name, kind, value));
  }
}
