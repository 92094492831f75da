package dev.ritsem.node.internal.feature;

import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.server.handler.ConfigDescriptions;
import dev.ritsem.broker.server.handler.cluster.RitsemCallHandler;
import dev.ritsem.broker.server.handler.config.AlterConfigsHandlers;
import dev.ritsem.broker.server.handler.config.DescribeConfigsHandler;
import dev.ritsem.broker.server.handler.config.ListConfigResourcesHandler;
import dev.ritsem.broker.server.handler.topic.CreatePartitionsHandler;
import dev.ritsem.broker.server.handler.topic.CreateTopicsHandler;
import dev.ritsem.broker.server.handler.topic.DeleteTopicsHandler;
import dev.ritsem.broker.server.handler.topic.DeletedTopicCalls;
import dev.ritsem.broker.server.handler.topic.DescribeTopicPartitionsHandler;
import dev.ritsem.broker.server.handler.topic.MetadataHandler;
import dev.ritsem.wire.calls.RitsemCalls;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** Topics, and the settings that can be changed while the cluster runs. */
public final class TopicFeature implements Feature {
  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(MetadataHandler.section());
  }

  @Override
  public void start(NodeContext node) {
    ConfigDescriptions configs =
        new ConfigDescriptions(
            node.configuration().effective(), node.configuration().catalogue().settings());
    AlterConfigsHandlers alterConfigs =
        new AlterConfigsHandlers(
            node.nodeId(),
            node.controller(),
            node.images()::current,
            node.configuration().plugins()::check);
    node.handlers()
        .add(
            ApiKeys.METADATA,
            new MetadataHandler(
                node.images(), node.cluster().suspected(), node.controller(), node.settings()))
        .add(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, new DescribeTopicPartitionsHandler(node.images()))
        .add(ApiKeys.CREATE_TOPICS, new CreateTopicsHandler(node.controller(), configs))
        .add(ApiKeys.DELETE_TOPICS, new DeleteTopicsHandler(node.controller(), node.images()))
        .add(ApiKeys.CREATE_PARTITIONS, new CreatePartitionsHandler(node.controller()))
        .add(
            ApiKeys.DESCRIBE_CONFIGS,
            new DescribeConfigsHandler(node.nodeId(), node.images(), configs))
        .add(ApiKeys.INCREMENTAL_ALTER_CONFIGS, alterConfigs.incremental())
        .addForControllerListener(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS, alterConfigs.incrementalOfAnyBroker())
        .add(ApiKeys.ALTER_CONFIGS, alterConfigs.replacing())
        .add(ApiKeys.LIST_CONFIG_RESOURCES, new ListConfigResourcesHandler(node.images()));
    RitsemCallHandler calls = node.handlers().calls();
    DeletedTopicCalls deleted =
        new DeletedTopicCalls(node.controller(), node.images(), calls::threadsOf);
    calls
        .addForTopics(RitsemCalls.LIST_DELETED_TOPICS, deleted::list)
        .addForTopics(RitsemCalls.UNDELETE_TOPIC, deleted::undelete)
        .addForTopics(RitsemCalls.PURGE_TOPIC, deleted::purge);
  }
}
