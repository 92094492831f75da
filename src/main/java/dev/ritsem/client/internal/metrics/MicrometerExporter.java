package dev.ritsem.client.internal.metrics;

import akka.actor.ActorSystem;
import akka.actor.Cancellable;
import dev.ritsem.base.time.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The meters of an actor system's streams in a Micrometer registry. A gauge is removed with its
 * last stream. Counters and timers remain a little longer: an aborted transaction ends its stream,
 * and would otherwise never be scraped.
 */
public final class MicrometerExporter implements MeterExporter {
  private static final Logger log = LoggerFactory.getLogger(MicrometerExporter.class);

  /** Twice the default interval of Prometheus and of Micrometer's push registries. */
  static final Duration RETENTION = Duration.ofMinutes(2);

  private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);

  private final MeterRegistry registry;
  private final Clock clock;

  /** Meters are registered and removed only within the atomic update of their entry. */
  private final ConcurrentHashMap<MeterKey, Shared> meters = new ConcurrentHashMap<>();

  private record Shared(Meter meter, LongConsumer update, int streams, long changedAtMs) {}

  MicrometerExporter(MeterRegistry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
  }

  /** Exports the metrics of streams that start from now on, until the system terminates. */
  public static void install(ActorSystem system, MeterRegistry registry, Clock clock) {
    MicrometerExporter exporter = new MicrometerExporter(registry, clock);
    MetricsExtension.of(system).install(exporter);
    Cancellable expiry =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                EXPIRY_INTERVAL, EXPIRY_INTERVAL, exporter::expire, system.dispatcher());
    system.registerOnTermination(() -> {
      expiry.cancel();
      exporter.removeUnusedSince(Long.MAX_VALUE);
    });
  }

  @Override
  public LongConsumer acquire(MeterKey key) {
    try {
      return meters
          .compute(key, (same, shared) -> addStreams(shared == null ? register(key) : shared, 1))
          .update();
    } catch (RuntimeException e) {
      // A monitoring problem must not stop the flow of records.
      log.warn(
          "The meter registry rejected {}; this metric is not exported",
          key.metric().meterName(),
          e);
      return value -> {};
    }
  }

  @Override
  public void release(MeterKey key) {
    boolean gauge = key.metric().kind() == StreamMetric.Kind.GAUGE;
    meters.computeIfPresent(
        key,
        (same, shared) -> gauge && shared.streams() == 1 ? remove(shared) : addStreams(shared, -1));
  }

  void expire() {
    removeUnusedSince(clock.nowMs() - RETENTION.toMillis());
  }

  private void removeUnusedSince(long timeMs) {
    for (MeterKey key : meters.keySet()) {
      meters.computeIfPresent(
          key,
          (same, shared) ->
              shared.streams() == 0 && shared.changedAtMs() <= timeMs ? remove(shared) : shared);
    }
  }

  private Shared addStreams(Shared shared, int count) {
    return new Shared(shared.meter(), shared.update(), shared.streams() + count, clock.nowMs());
  }

  private @Nullable Shared remove(Shared shared) {
    registry.remove(shared.meter());
    return null;
  }

  private Shared register(MeterKey key) {
    String name = key.metric().meterName();
    String description = key.metric().description();
    Tags tags =
        Tags.of("client.id", key.clientId(), "group", key.groupId())
            .and(key.tags().toArray(String[]::new));
    return switch (key.metric().kind()) {
      case COUNTER -> {
        Counter counter =
            Counter.builder(name).description(description).tags(tags).register(registry);
        yield new Shared(counter, amount -> counter.increment((double) amount), 0, 0);
      }
      case GAUGE -> {
        AtomicLong sum = new AtomicLong();
        Gauge gauge =
            Gauge.builder(name, sum::get).description(description).tags(tags).register(registry);
        yield new Shared(gauge, sum::addAndGet, 0, 0);
      }
      case TIMER -> {
        Timer timer = Timer.builder(name).description(description).tags(tags).register(registry);
        yield new Shared(timer, nanos -> timer.record(nanos, TimeUnit.NANOSECONDS), 0, 0);
      }
    };
  }
}
