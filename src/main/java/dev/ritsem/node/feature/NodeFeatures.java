package dev.ritsem.node.feature;

import dev.ritsem.node.StartObserver;
import java.util.List;

/** The features of a node. A new one is an object in this list, after those that it uses. */
public final class NodeFeatures {
  private NodeFeatures() {}

  /** New features for one start of a node, in the order in which they start. */
  public static List<Feature> all() {
    return all(StartObserver.NONE);
  }

  /** The same; the observer gets the address of the console. */
  public static List<Feature> all(StartObserver observer) {
    HttpFeature http = new HttpFeature(observer);
    ConsoleFeature console = new ConsoleFeature(http);
    BalanceFeature balance = new BalanceFeature();
    RegistryFeature registry = new RegistryFeature(http);
    GroupFeature groups = new GroupFeature();
    TransactionFeature transactions = new TransactionFeature(groups);
    return List.of(
        http,
        new HistoryFeature(),
        console,
        new MetricsFeature(http, transactions),
        new HealthFeature(http),
        new TelemetryFeature(http),
        registry,
        new RestFeature(http, registry),
        new ConnectFeature(http),
        groups,
        new ShareFeature(groups),
        new StreamsFeature(groups),
        new DeliveryFeature(groups),
        transactions,
        new RecordFeature(transactions, registry),
        new TopicFeature(),
        new TierFeature(),
        new ClusterFeature(),
        balance,
        new SecurityFeature(),
        new DelegationTokenFeature(),
        new QuotaFeature(console, balance),
        new AccessFeature());
  }
}
