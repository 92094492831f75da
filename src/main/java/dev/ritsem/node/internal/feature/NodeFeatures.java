package dev.ritsem.node.internal.feature;

import dev.ritsem.node.internal.StartObserver;
import dev.ritsem.service.Service;
import dev.ritsem.service.connect.ConnectService;
import dev.ritsem.service.console.ConsoleService;
import dev.ritsem.service.health.HealthService;
import dev.ritsem.service.rest.RestService;
import java.util.ArrayList;
import java.util.List;

/** The features of a node. A new one is an object in this list, after those that it uses. */
public final class NodeFeatures {
  private NodeFeatures() {}

  /** New features for one start of a node, in the order in which they start. */
  public static List<Feature> all() {
    return all(StartObserver.NONE);
  }

  /**
   * The same; the observer gets the address of the console. One that is a {@link Feature} starts
   * last, so that a test harness can look into the node.
   */
  public static List<Feature> all(StartObserver observer) {
    List<Feature> features = new ArrayList<>(builtIn(observer));
    if (observer instanceof Feature harness) {
      features.add(harness);
    }
    return List.copyOf(features);
  }

  private static List<Service> services() {
    List<Service> services = new ArrayList<>();
    services.add(new HealthService());
    services.add(new ConsoleService());
    services.add(new RestService());
    services.add(new ConnectService());
    return services;
  }

  private static List<Feature> builtIn(StartObserver observer) {
    HttpFeature http = new HttpFeature(observer);

    HealthFeature health = new HealthFeature();
    ResourceFeature resources = new ResourceFeature();
    TierFeature tier = new TierFeature();
    RegistryFeature registry = new RegistryFeature(http);
    GroupFeature groups = new GroupFeature();
    ShareFeature shares = new ShareFeature(groups);
    TransactionFeature transactions = new TransactionFeature(groups);
    return List.of(
        http,
        new HistoryFeature(),
        new MetricsFeature(http, transactions),
        health,
        resources,
        new TelemetryFeature(http),
        registry,
        new ServicesFeature(http, health, services()),
        groups,
        shares,
        new StreamsFeature(groups),
        new DeliveryFeature(groups),
        transactions,
        new RecordFeature(transactions, registry, RecordFeature::dedicatedKeyReaders),
        new TopicFeature(),
        tier,
        new ClusterFeature(resources),
        new InternalTopicsFeature(groups, transactions, shares, tier, registry),
        new BalanceFeature(),
        new LinkFeature(LinkFeature::connectedSources),
        new BackupFeature(transactions),
        new SecurityFeature(),
        new DelegationTokenFeature(),
        new QuotaFeature(),
        new AccessFeature());
  }
}
