package dev.ritsem.node.internal.feature;

import akka.Done;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.tier.TieredStorage;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.broker.tier.metadata.MetadataTopicSettings;
import dev.ritsem.broker.tier.metadata.TopicSegmentMetadata;
import dev.ritsem.broker.tier.storage.KafkaPlugin;
import dev.ritsem.broker.tier.storage.S3Settings;
import dev.ritsem.broker.tier.storage.TierStorages;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;

/** Tiered storage (KIP-405). */
public final class TierFeature implements Feature {
  /** Null without a storage. */
  private @Nullable TopicSegmentMetadata metadata;

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(
        new SettingsCatalogue.Section(
            "Tiered storage",
            "Topics with remote.storage.enable=true upload their closed segments to remote"
                + " storage.",
            TierSettings.all()),
        new SettingsCatalogue.Section(
            "Tiered storage in S3",
            "These settings apply if ritsem.tier starts with s3://.",
            S3Settings.all()));
  }

  @Override
  public void start(NodeContext node) {
    if (!ClusterSettings.isBroker(node.settings())) {
      // As in Kafka, a controller has no storage; its settings only allow topics to be tiered.
      return;
    }
    RemoteStorageManager storage =
        TierStorages.open(node.settings(), node.nodeId(), node.machine().sources());
    if (storage == null) {
      return;
    }
    metadata = metadata(node);
    TieredStorage tiers =
        new TieredStorage(
            new TieredStorage.Parts(
                node.nodeId(),
                node.replicas(),
                node.images(),
                node.controller(),
                storage,
                metadata,
                node.configuration().effective(),
                node.machine().sources()));
    node.shutdown()
        .onUnbind(
            "tiered storage",
            () ->
                CompletableFuture.supplyAsync(
                    () -> {
                      tiers.close();
                      return Done.getInstance();
                    },
                    node.blockingIo()));
    node.shutdown().onEnd(tiers::abort);
    node.metrics().add(tiers.metrics());
    tiers.start();
  }

  /** As in Kafka, the topic exists before the first topic is tiered. */
  @Override
  public void startServed(NodeContext node) {
    if (metadata != null) {
      metadata.createTopic();
    }
  }

  private TopicSegmentMetadata metadata(NodeContext node) {

    return new TopicSegmentMetadata(
        new TopicSegmentMetadata.Parts(
            node.cluster().brokers(),
            node.images(),
            node.controller(),
            node.clock(),
            node.machine().sources().random(),
            node.timers(),
            node.blockingIo()),
        metadataTopic(node, node.cluster().voters()));
  }

  MetadataTopicSettings metadataTopic(NodeContext node, int voters) {
    Settings settings = node.settings();
    return MetadataTopicSettings.of(
        KafkaPlugin.configs(settings, settings.get(TierSettings.METADATA_PREFIX), node.nodeId()),
        voters);
  }
}
