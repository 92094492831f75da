package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.calls.StorageReport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** A cluster of one broker whose responses a test sets. It has no voters, and nothing moves. */
final class OneBroker {
  static final int ID = 1;

  /** The topics that the user may describe. They have no partitions. */
  final List<String> visibleTopics = new ArrayList<>();

  /** The topics with a replica in the log directory. */
  final List<String> storedTopics = new ArrayList<>();

  final List<DescribeConfigsResult> configs = new ArrayList<>();

  /** The resources whose configs were altered. */
  final List<AlterConfigsResource> altered = new ArrayList<>();

  final List<String> groups = new ArrayList<>();

  ErrorCode groupsError = ErrorCode.NONE;
  ErrorCode directoriesError = ErrorCode.NONE;

  final ClusterReader reader =
      new ClusterReader(
          (broker, api, request, version) ->
              CompletableFuture.completedFuture(respond(api, request)),
          new BrokerId(ID),
          Runnable::run);

  private ApiMessage respond(ApiKeys api, ApiMessage request) {
    return switch (api) {
      case DESCRIBE_CLUSTER -> {
        DescribeClusterResponseData cluster = new DescribeClusterResponseData();
        cluster.brokers().add(new DescribeClusterBroker().setBrokerId(ID));
        yield cluster;
      }
      case METADATA -> {
        MetadataResponseData metadata = new MetadataResponseData();
        visibleTopics.forEach(
            name -> metadata.topics().add(new MetadataResponseTopic().setName(name)));
        yield metadata;
      }
      case ENVELOPE -> RitsemCalls.DESCRIBE_STORAGE.response(StorageReport.NONE);
      case LIST_GROUPS ->
          new ListGroupsResponseData()
              .setGroups(groups.stream().map(id -> new ListedGroup().setGroupId(id)).toList())
              .setErrorCode(groupsError.code());
      case DESCRIBE_LOG_DIRS -> directories();
      case DESCRIBE_CONFIGS -> new DescribeConfigsResponseData().setResults(configs);
      case DESCRIBE_QUORUM -> new DescribeQuorumResponseData();
      case LIST_PARTITION_REASSIGNMENTS -> new ListPartitionReassignmentsResponseData();
      case INCREMENTAL_ALTER_CONFIGS -> {
        altered.addAll(((IncrementalAlterConfigsRequestData) request).resources());
        yield new IncrementalAlterConfigsResponseData();
      }
      default -> throw new IllegalArgumentException("not expected: " + api);
    };
  }

  private DescribeLogDirsResponseData directories() {
    List<DescribeLogDirsTopic> topics =
        storedTopics.stream()
            .map(name ->
                new DescribeLogDirsTopic()
                    .setName(name)
                    .setPartitions(List.of(new DescribeLogDirsPartition())))
            .toList();
    return new DescribeLogDirsResponseData()
        .setErrorCode(directoriesError.code())
        .setResults(List.of(new DescribeLogDirsResult().setTopics(topics)));
  }
}
