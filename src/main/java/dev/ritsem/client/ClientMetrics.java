package dev.ritsem.client;

import akka.actor.ClassicActorSystemProvider;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.client.internal.metrics.MicrometerExporter;
import io.micrometer.core.instrument.MeterRegistry;

/**
 * Micrometer metrics for producers, consumers, commits and transactions. This is the only class of
 * the client's API that requires the optional dependency {@code io.micrometer:micrometer-core}.
 */
public final class ClientMetrics {
  private ClientMetrics() {}

  /**
   * Exports the metrics of every stream that starts in this actor system from now on. The meters
   * are named {@code ritsem.client.*} and tagged with {@code client.id} and {@code group}; streams
   * with equal tags are summed. A gauge is removed when its last stream ends. Counters and timers
   * are removed two minutes later, so that their final values are still published.
   *
   * @throws IllegalStateException if the actor system already has a registry
   */
  public static void register(ClassicActorSystemProvider system, MeterRegistry registry) {
    MicrometerExporter.install(system.classicSystem(), registry, SystemClock.INSTANCE);
  }
}
