package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;

/** The first steps of every scenario, which create the resources of later steps. */
final class Beginning {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(com.fasterxml.jackson.core.JsonParser.Feature.ALLOW_SINGLE_QUOTES)
          .enable(com.fasterxml.jackson.core.JsonParser.Feature.ALLOW_UNQUOTED_FIELD_NAMES)
          .build();

  private Beginning() {}

  static List<Step> of(Names names) {
    return List.of(
        step(
            ApiKeys.CREATE_TOPICS,
            7,
            """
            {topics: [
              {name: '%s', numPartitions: 2, replicationFactor: 1, assignments: [], configs: []},
              {name: '%s', numPartitions: 1, replicationFactor: 1, assignments: [],
               configs: [{name: 'cleanup.policy', value: 'compact'}]},
              {name: '%s', numPartitions: 1, replicationFactor: 1, assignments: [], configs: []}],
             timeoutMs: 5000, validateOnly: false}\
            """
                .formatted(names.topic(), names.compacted(), names.deleted())),
        deletion(List.of(names.deleted())),
        step(
            ApiKeys.PRODUCE,
            9,
            """
            {transactionalId: null, acks: -1, timeoutMs: 5000, topicData: [{name: '%s', partitionData: [
              {index: 0, records: {$batch: 'NONE', codec: 'none', count: 3, keyed: true,
               transactional: false, producerId: -1, producerEpoch: -1, sequence: -1}}]}]}\
            """
                .formatted(names.topic())),
        step(
            ApiKeys.FIND_COORDINATOR,
            4,
            "{keyType: 0, coordinatorKeys: ['%s']}".formatted(names.simpleGroup())),
        step(
            ApiKeys.FIND_COORDINATOR,
            4,
            "{keyType: 1, coordinatorKeys: ['%s']}".formatted(names.transactionalId())),
        // Creates the topic of the share coordinator.
        step(
            ApiKeys.FIND_COORDINATOR,
            6,
            "{keyType: 2, coordinatorKeys: ['%sshare:AAAAAAAAAAAAAAAAAAAABQ:0']}"
                .formatted(names.prefix())),
        step(
            ApiKeys.OFFSET_COMMIT,
            8,
            """
            {groupId: '%s', generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null,
             topics: [{name: '%s', partitions: [{partitionIndex: 0, committedOffset: 2,
               committedLeaderEpoch: -1, committedMetadata: ''}]}]}\
            """
                .formatted(names.simpleGroup(), names.topic())),
        step(
            ApiKeys.INIT_PRODUCER_ID,
            4,
            """
            {transactionalId: '%s', transactionTimeoutMs: 60000, producerId: -1, producerEpoch: -1}\
            """
                .formatted(names.transactionalId())),
        step(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            1,
            """
            {groupId: '%s', memberId: '%sm', memberEpoch: 0, instanceId: null, rackId: null,
             rebalanceTimeoutMs: 500, subscribedTopicNames: ['%s'], subscribedTopicRegex: null,
             serverAssignor: null, topicPartitions: []}\
            """
                .formatted(names.consumerGroup(), names.prefix(), names.topic())),
        join(names),
        join(names),
        step(
            ApiKeys.SYNC_GROUP,
            3,
            """
            {groupId: '%1$s', generationId: 1, memberId: {$: 'memberId of %1$s', else: ''},
             groupInstanceId: null, assignments: [
               {memberId: {$: 'memberId of %1$s', else: ''}, assignment: 'AAAA'}]}\
            """
                .formatted(names.classicGroup())));
  }

  static Step deletion(List<String> topics) {
    return step(
        ApiKeys.DELETE_TOPICS,
        5,
        "{topicNames: [%s], timeoutMs: 5000}"
            .formatted(
                topics.stream().map(topic -> "'" + topic + "'").collect(Collectors.joining(","))));
  }

  /** Requests the list of topics. */
  static Step allTopics() {
    return step(
        ApiKeys.METADATA,
        9,
        """
        {topics: null, allowAutoTopicCreation: false, includeClusterAuthorizedOperations: false,
         includeTopicAuthorizedOperations: false}\
        """);
  }

  /** The first answer only names the member (KIP-394). */
  private static Step join(Names names) {
    return step(
        ApiKeys.JOIN_GROUP,
        5,
        """
        {groupId: '%1$s', sessionTimeoutMs: 10000, rebalanceTimeoutMs: 500,
         memberId: {$: 'memberId of %1$s', else: ''}, groupInstanceId: null,
         protocolType: 'consumer', protocols: [{name: 'range', metadata: 'AAAA'}]}\
        """
            .formatted(names.classicGroup()));
  }

  private static Step step(ApiKeys api, int version, String body) {
    try {
      JsonNode json = MAPPER.readTree(body);
      return new Step(api, (short) version, json);
    } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
