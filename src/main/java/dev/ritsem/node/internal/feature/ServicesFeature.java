package dev.ritsem.node.internal.feature;

import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.service.Service;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the services of a node that serves HTTP. */
public final class ServicesFeature implements Feature {
  private final HttpFeature http;
  private final HealthFeature health;
  private final List<Service> services;

  /** Null if the node serves no HTTP. */
  private @Nullable NodeServiceContext context;

  public ServicesFeature(HttpFeature http, HealthFeature health, List<Service> services) {
    this.http = http;
    this.health = health;
    this.services = List.copyOf(services);
  }

  @Override
  public List<SettingsCatalogue.Section> settings() {
    // Services may share a section.
    return services.stream().flatMap(service -> service.settings().stream()).distinct().toList();
  }

  @Override
  public void start(NodeContext node) {
    if (http.isServed(node)) {
      NodeServiceContext started = new NodeServiceContext(node, http, health.probes(node));
      services.forEach(service -> service.start(started));
      context = started;
    }
  }

  @Override
  public void startServed(NodeContext node) {
    if (context != null) {
      context.startTimers();
    }
  }
}
