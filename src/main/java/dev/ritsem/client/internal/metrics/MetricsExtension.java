package dev.ritsem.client.internal.metrics;

import akka.actor.AbstractExtensionId;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The exporter of an actor system's streams, if the application has registered one. */
final class MetricsExtension implements Extension {
  private final AtomicReference<@Nullable MeterExporter> exporter = new AtomicReference<>();

  static MetricsExtension of(ActorSystem system) {
    return Id.INSTANCE.get(system);
  }

  @Nullable MeterExporter exporter() {
    return exporter.get();
  }

  void install(MeterExporter first) {
    if (!exporter.compareAndSet(null, first)) {
      throw new IllegalStateException(
          "Client metrics are already registered for this actor system; use a"
              + " CompositeMeterRegistry to export them to several registries");
    }
  }

  private static final class Id extends AbstractExtensionId<MetricsExtension> {
    private static final Id INSTANCE = new Id();

    @Override
    public MetricsExtension createExtension(ExtendedActorSystem system) {
      return new MetricsExtension();
    }
  }
}
