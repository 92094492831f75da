package dev.ritsem.node.internal.feature;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.metadata.balance.InternalTopicGrowth;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.voter.VotersImage;
import dev.ritsem.broker.tier.metadata.MetadataTopicSettings;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds replicas to the internal topics when the cluster has got more voters. The controller's node
 * does it.
 */
public final class InternalTopicsFeature implements Feature {

  private static final Logger log = LoggerFactory.getLogger(InternalTopicsFeature.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final GroupFeature groups;
  private final TransactionFeature transactions;
  private final ShareFeature shares;
  private final TierFeature tiering;
  private final RegistryFeature registry;

  public InternalTopicsFeature(
      GroupFeature groups,
      TransactionFeature transactions,
      ShareFeature shares,
      TierFeature tiering,
      RegistryFeature registry) {
    this.groups = groups;
    this.transactions = transactions;
    this.shares = shares;
    this.tiering = tiering;
    this.registry = registry;
  }

  @Override
  public void startServed(NodeContext node) {
    node.every(INTERVAL, () -> grow(node));
  }

  private void grow(NodeContext node) {
    ClusterImage image = node.images().current();
    int voters = image.get(VotersImage.PART).voters().size();
    // The metadata name the voters only after their first change.
    if (voters > 0 && node.nodeId().equals(image.controllerId())) {
      for (InternalTopicGrowth topic : topics(node, voters)) {
        topic.next(image).ifPresent(request -> send(node, topic, request));
      }
    }
  }

  private List<InternalTopicGrowth> topics(NodeContext node, int voters) {
    Settings settings = node.settings();
    MetadataTopicSettings tier = tiering.metadataTopic(node, voters);
    return List.of(
        growth(groups.topic(settings, voters)),
        growth(transactions.topic(settings, voters)),
        growth(shares.topic(settings, voters)),
        growth(registry.topic(voters)),
        new InternalTopicGrowth(
            SystemTopics.REMOTE_LOG_METADATA, tier.replicationFactor(), tier.minIsr()));
  }

  private static InternalTopicGrowth growth(CoordinatorTopic topic) {
    return InternalTopicGrowth.to(topic.name(), topic.replicationFactor(), topic.configs());
  }

  private static void send(
      NodeContext node, InternalTopicGrowth topic, ControllerRequest<?> request) {
    log.info(
        "Increasing the replication factor of internal topic {} to {}",
        topic.topic(),
        topic.replicas());
    Callbacks.logFailure(
        node.controller()
            .ask(request)
            .exceptionally(failure -> {
              log.warn(
                  "Failed to increase the replication factor of topic {}; retrying"
                      + " in {} s: {}",
                  topic.topic(),
                  INTERVAL.toSeconds(),
                  CompletionCause.of(failure).getMessage());
              return null;
            }));
  }
}
