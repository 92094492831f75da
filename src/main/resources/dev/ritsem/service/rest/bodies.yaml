# The bodies of the REST Proxy API. BodySchemas explains the format.
responseType: application/json

operations:
  GET /brokers:
    responses: {200: BrokerList}
  GET /topics:
    responses: {200: TopicNames}
  GET /topics/{topic}:
    responses: {200: Topic}
  POST /topics/{topic}:
    request: ProduceRequest
    responses:
      200:
        application/vnd.kafka.v2+json: ProduceResponse
  GET /topics/{topic}/keys/{key}:
    responses: {200: KeyPage}
  POST /topics/{topic}/keys/{key}:
    request: AppendRequest
    responses: {200: AppendResponse, default: AppendFailure}
  GET /topics/{topic}/partitions:
    responses: {200: PartitionList}
  GET /topics/{topic}/partitions/{partition}:
    responses: {200: Partition}
  POST /topics/{topic}/partitions/{partition}:
    request: ProduceRequest
    responses:
      200:
        application/vnd.kafka.v2+json: ProduceResponse
  GET /topics/{topic}/partitions/{partition}/offsets:
    responses: {200: OffsetRange}
  GET /topics/{topic}/records:
    responses:
      200:
        text/event-stream: RecordEvent
  POST /topics/{topic}/records:
    request:
      application/cloudevents+json: CloudEvent
      application/cloudevents-batch+json: CloudEventBatch
    responses: {200: ProduceResponse, default: ProduceFailure}
  POST /consumers/{group}:
    request: CreateConsumerRequest
    requestOptional: true
    responses: {200: ConsumerInstance}
  DELETE /consumers/{group}/instances/{instance}:
    responses: {204: {}}
  GET /consumers/{group}/instances/{instance}/subscription:
    responses:
      200:
        application/vnd.kafka.v2+json: Subscription
  POST /consumers/{group}/instances/{instance}/subscription:
    request: SubscribeRequest
    responses: {204: {}}
  DELETE /consumers/{group}/instances/{instance}/subscription:
    responses: {204: {}}
  GET /consumers/{group}/instances/{instance}/assignments:
    responses:
      200:
        application/vnd.kafka.v2+json: TopicPartitions
  POST /consumers/{group}/instances/{instance}/assignments:
    request: TopicPartitions
    responses: {204: {}}
  GET /consumers/{group}/instances/{instance}/records:
    responses:
      200:
        application/vnd.kafka.v2+json: ConsumerRecords
  GET /consumers/{group}/instances/{instance}/offsets:
    request: TopicPartitions
    responses:
      200:
        application/vnd.kafka.v2+json: CommittedOffsets
  POST /consumers/{group}/instances/{instance}/offsets:
    request: CommitRequest
    requestOptional: true
    responses: {204: {}}
  POST /consumers/{group}/instances/{instance}/positions:
    request: SeekRequest
    responses: {204: {}}
  POST /consumers/{group}/instances/{instance}/positions/beginning:
    request: TopicPartitions
    responses: {204: {}}
  POST /consumers/{group}/instances/{instance}/positions/end:
    request: TopicPartitions
    responses: {204: {}}
  GET /v3/clusters:
    responses: {200: KafkaClusterList}
  GET /v3/clusters/{cluster}:
    responses: {200: KafkaCluster}
  GET /v3/clusters/{cluster}/consumer-groups:
    responses: {200: KafkaConsumerGroupList}
  GET /v3/clusters/{cluster}/consumer-groups/{group}:
    responses: {200: KafkaConsumerGroup}
  GET /v3/clusters/{cluster}/consumer-groups/{group}/lags:
    responses: {200: KafkaConsumerLagList}
  GET /v3/clusters/{cluster}/topics:
    responses: {200: KafkaTopicList}
  POST /v3/clusters/{cluster}/topics:
    request: CreateTopicRequest
    responses: {201: KafkaTopic}
  GET /v3/clusters/{cluster}/topics/{topic}:
    responses: {200: KafkaTopic}
  DELETE /v3/clusters/{cluster}/topics/{topic}:
    responses: {204: {}}
  GET /v3/clusters/{cluster}/topics/{topic}/configs:
    responses: {200: KafkaTopicConfigList}
  POST /v3/clusters/{cluster}/topics/{topic}/configs:alter:
    request: AlterConfigsRequest
    responses: {204: {}}
  GET /v3/clusters/{cluster}/topics/{topic}/configs/{name}:
    responses: {200: KafkaTopicConfig}
  PUT /v3/clusters/{cluster}/topics/{topic}/configs/{name}:
    request: ConfigValue
    responses: {204: {}}
  DELETE /v3/clusters/{cluster}/topics/{topic}/configs/{name}:
    responses: {204: {}}
  GET /v3/clusters/{cluster}/topics/{topic}/partitions:
    responses: {200: KafkaPartitionList}
  POST /v3/clusters/{cluster}/topics/{topic}/records:
    request: ProduceRecordV3
    responses: {200: ProduceResultV3}

schemas:
  BrokerList:
    description: The brokers of the cluster.
    type: object
    required: [brokers]
    properties:
      brokers:
        description: The broker IDs, in ascending order.
        type: array
        items: {type: integer}

  TopicNames:
    description: Topic names, in ascending order.
    type: array
    items: {type: string}

  Topic:
    description: A topic in the v2 API.
    type: object
    required: [name, configs, partitions]
    properties:
      name:
        description: The topic name.
        type: string
      configs:
        description: The effective topic configs, by name. Configs without a value are omitted.
        type: object
        additionalProperties: {type: string}
      partitions:
        description: The topic's partitions.
        type: array
        items: {$ref: '#/components/schemas/Partition'}

  PartitionList:
    description: The partitions of a topic.
    type: array
    items: {$ref: '#/components/schemas/Partition'}

  Partition:
    description: A partition in the v2 API.
    type: object
    required: [partition, leader, replicas]
    properties:
      partition:
        description: The partition number.
        type: integer
      leader:
        description: The leader's broker ID, or -1 if there is no leader.
        type: integer
      replicas:
        description: The partition's replicas.
        type: array
        items: {$ref: '#/components/schemas/Replica'}

  Replica:
    description: A replica of a partition.
    type: object
    required: [broker, leader, in_sync]
    properties:
      broker:
        description: The ID of the broker that hosts the replica.
        type: integer
      leader:
        description: Whether the replica is the leader.
        type: boolean
      in_sync:
        description: Whether the replica is in the ISR.
        type: boolean

  OffsetRange:
    description: The offsets that are available in a partition.
    type: object
    required: [beginning_offset, end_offset]
    properties:
      beginning_offset:
        description: The log start offset.
        type: integer
      end_offset:
        description: The offset after the last readable record.
        type: integer

  ProduceRequest:
    description: >-
      Records to produce with the v2 API. In the `avro`, `jsonschema` and `protobuf` formats, non-null keys and values
      require a schema. The other formats ignore the schema fields.
    type: object
    required: [records]
    properties:
      records:
        description: Between 1 and 10,000 records.
        type: array
        items: {$ref: '#/components/schemas/ProduceRecord'}
      key_schema:
        description: The key schema, which is registered under `TOPIC-key` if it is new.
        type: [string, 'null']
      key_schema_id:
        description: The ID of a registered key schema. Overrides `key_schema`.
        type: [integer, 'null']
      value_schema:
        description: The value schema, which is registered under `TOPIC-value` if it is new.
        type: [string, 'null']
      value_schema_id:
        description: The ID of a registered value schema. Overrides `value_schema`.
        type: [integer, 'null']

  ProduceRecord:
    description: A record to produce with the v2 API. Unknown fields are rejected.
    type: object
    properties:
      key:
        description: The key, encoded like `value`.
      value:
        description: >-
          The value: a Base64 string in the `binary` format, a string in the `text` format, and JSON in the other
          formats. Null or absent for a tombstone.
      partition:
        description: The target partition. Defaults to the partition in the path, or else is chosen by key.
        type: [integer, 'null']
      timestamp:
        description: The timestamp in milliseconds since the epoch. Defaults to the current time.
        type: [integer, 'null']
      headers:
        description: The record headers.
        type: array
        items: {$ref: '#/components/schemas/Header'}

  Header:
    description: A record header.
    type: object
    properties:
      key:
        description: The header name.
        type: string
      name:
        description: An alias for `key`, in requests only.
        type: string
      value:
        description: The header value in Base64.
        type: [string, 'null']

  ProduceResponse:
    description: >-
      The result of a produce request. Check every entry, because records can fail individually. The v2 endpoints
      return status 200 even then.
    type: object
    required: [offsets, key_schema_id, value_schema_id]
    properties:
      offsets:
        description: One result per record, in request order.
        type: array
        items: {$ref: '#/components/schemas/ProduceResult'}
      key_schema_id:
        description: The schema ID of the first record's key, or null if it has no schema.
        type: [integer, 'null']
      value_schema_id:
        description: The schema ID of the first record's value, or null if it has no schema.
        type: [integer, 'null']

  ProduceResult:
    description: The result of producing one record.
    type: object
    required: [partition, offset, error_code, error]
    properties:
      partition:
        description: The record's partition, or null on failure.
        type: [integer, 'null']
      offset:
        description: The record's offset, or null on failure.
        type: [integer, 'null']
      error_code:
        description: Null on success, 1 for a permanent error, or 2 for a retriable error.
        type: [integer, 'null']
      error:
        description: A description of the error, or null on success.
        type: [string, 'null']
      message:
        description: A copy of `error`, present only on failure.
        type: string

  ProduceFailure:
    description: >-
      An error if the whole request was rejected, or the results of all records if any of them failed. The first
      failed record determines the status: 404, 413, 422 or 503.
    anyOf:
      - $ref: '#/components/schemas/Error'
      - $ref: '#/components/schemas/ProduceResponse'

  AppendRequest:
    description: Records to append to a key, in a topic with `ritsem.key.index=true`. All are stored, or none.
    type: object
    required: [records]
    properties:
      records:
        description: Between 1 and 10,000 records, which must together fit in the topic's `max.message.bytes`.
        type: array
        items: {$ref: '#/components/schemas/AppendRecord'}
      value_schema:
        description: The value schema for the `avro`, `jsonschema` and `protobuf` formats. It is registered if it is new.
        type: [string, 'null']
      value_schema_id:
        description: The ID of a registered value schema. Overrides `value_schema`.
        type: [integer, 'null']

  AppendRecord:
    description: A record to append. Unknown fields are rejected.
    type: object
    properties:
      value:
        description: A Base64 string in the `binary` format, a string in the `text` format, and otherwise JSON.
      headers:
        description: The record headers.
        type: array
        items: {$ref: '#/components/schemas/Header'}

  AppendResponse:
    description: The position of the appended records.
    type: object
    required: [partition, offset, last_sequence]
    properties:
      partition:
        description: The key's partition.
        type: integer
      offset:
        description: The offset of the first record. The others follow it directly.
        type: integer
      last_sequence:
        description: The sequence number of the last record, which the key's next append must expect.
        type: integer

  AppendFailure:
    description: A failed append. Status 409 reports a sequence conflict. After status 504, the records may be stored.
    type: object
    required: [error_code, message]
    properties:
      error_code:
        description: The HTTP status, or a more specific code such as 40401.
        type: integer
      message:
        description: A description of the error.
        type: string
      error:
        description: A copy of `message`. Absent for a conflict.
        type: string
      last_sequence:
        description: The key's actual last sequence number. Present only for a conflict.
        type: integer

  KeyPage:
    description: Consecutive records of one key, in a topic with `ritsem.key.index=true`.
    type: object
    required: [partition, last_sequence, records]
    properties:
      partition:
        description: The key's partition.
        type: integer
      last_sequence:
        description: The key's last sequence number, or 0 if it has no records in this partition.
        type: integer
      records:
        description: The records, oldest first. A page ends at about 1 MB, so it can have fewer than `max`.
        type: array
        items: {$ref: '#/components/schemas/KeyRecord'}
      next:
        description: The `from` parameter for the next page. Absent if this page is empty or ends with the last record.
        type: integer

  KeyRecord:
    description: A record that was read by key.
    type: object
    required: [sequence, offset, timestamp]
    properties:
      sequence:
        description: The record's sequence number.
        type: integer
      offset:
        description: The record's offset.
        type: integer
      timestamp:
        description: The timestamp in milliseconds since the epoch.
        type: integer
      value:
        description: JSON if the value has a registered schema or is valid JSON, and otherwise a string or null.
      valueBase64:
        description: The value in Base64. Replaces `value` for binary data, above 4 MB, and with `format=binary`.
        type: string
      headers:
        description: The record headers.
        type: array
        items: {$ref: '#/components/schemas/RecordEventHeader'}

  CloudEvent:
    description: A CloudEvent in structured mode. It may also have optional and extension attributes.
    type: object
    required: [specversion, id, source, type]
    properties:
      specversion:
        description: The version of the CloudEvents specification, such as `1.0`.
        type: string
      id:
        description: The event ID.
        type: string
      source:
        description: The context in which the event occurred.
        type: string
      type:
        description: The event type.
        type: string
      data:
        description: The event payload.

  CloudEventBatch:
    description: A batch of CloudEvents, each of which becomes one record.
    type: array
    items: {$ref: '#/components/schemas/CloudEvent'}

  RecordEvent:
    description: >-
      The `data` of one server-sent event. To resume a stream, send the last event's `id` in the `Last-Event-ID`
      header. If the stream fails, it ends with an event named `fault` whose data has only an `error` field.
      An event named `warning`, with only a `warning` field, reports that a filter may have missed records.
    type: object
    required: [partition, offset]
    properties:
      partition:
        description: The record's partition.
        type: integer
      offset:
        description: The record's offset.
        type: integer
      timestamp:
        description: The timestamp in milliseconds since the epoch.
        type: integer
      key:
        description: >-
          The key: JSON if it has a registered schema, and otherwise a string or null.
      keyBase64:
        description: The key in Base64. Replaces `key` for binary data.
        type: string
      value:
        description: >-
          The value: JSON if it has a registered schema or is valid JSON, and otherwise a string or null.
      valueBase64:
        description: The value in Base64. Replaces `value` for binary data.
        type: string
      headers:
        description: The record headers, if there are any.
        type: array
        items: {$ref: '#/components/schemas/RecordEventHeader'}
      error:
        description: Replaces the timestamp, key, value and headers if the record is too large for HTTP.
        type: string

  RecordEventHeader:
    description: A record header in a server-sent event.
    type: object
    required: [key]
    properties:
      key:
        description: The header name.
        type: string
      value:
        description: The header value as text.
        type: [string, 'null']
      valueBase64:
        description: The header value in Base64. Replaces `value` for binary data.
        type: string

  CreateConsumerRequest:
    description: The settings of a new consumer instance.
    type: object
    properties:
      name:
        description: The instance name. Generated by default.
        type: string
      format:
        description: The encoding of keys and values. Defaults to `binary`.
        type: string
        enum: [binary, text, json, avro, jsonschema, protobuf]
      auto.offset.reset:
        description: Where to start without a committed offset. Defaults to `latest`.
        type: string
        enum: [earliest, latest]
      auto.commit.enable:
        description: Whether offsets are committed automatically. Defaults to true.
        type: [boolean, string]
      enable.auto.commit:
        description: An alias for `auto.commit.enable`.
        type: [boolean, string]

  ConsumerInstance:
    description: A newly created consumer instance.
    type: object
    required: [instance_id, base_uri]
    properties:
      instance_id:
        description: The instance name.
        type: string
      base_uri:
        description: The base URL for requests to this instance.
        type: string

  SubscribeRequest:
    description: The topics to subscribe to. One of the two fields is required.
    type: object
    properties:
      topics:
        description: Up to 1,000 topic names.
        type: array
        items: {type: string}
      topic_pattern:
        description: A regular expression for topic names. Used only if `topics` is absent or empty.
        type: string

  Subscription:
    description: A consumer's subscription.
    type: object
    required: [topics]
    properties:
      topics:
        description: The subscribed topics.
        type: array
        items: {type: string}

  TopicPartitions:
    description: A set of partitions.
    type: object
    required: [partitions]
    properties:
      partitions:
        description: The partitions. A request may contain up to 2,000.
        type: array
        items: {$ref: '#/components/schemas/TopicPartition'}

  TopicPartition:
    description: A partition of a topic.
    type: object
    required: [topic, partition]
    properties:
      topic:
        description: The topic name.
        type: string
      partition:
        description: The partition number.
        type: integer

  ConsumerRecords:
    description: >-
      The fetched records. Empty if none arrived before the timeout. If `Accept` names the media type of the
      consumer's format, the response has that type.
    type: array
    items: {$ref: '#/components/schemas/ConsumerRecord'}

  ConsumerRecord:
    description: A fetched record.
    type: object
    required: [topic, partition, offset, timestamp, key, value]
    properties:
      topic:
        description: The topic name.
        type: string
      partition:
        description: The partition number.
        type: integer
      offset:
        description: The record's offset.
        type: integer
      timestamp:
        description: The timestamp in milliseconds since the epoch.
        type: integer
      key:
        description: The key, encoded like `value`.
      value:
        description: >-
          The value: a Base64 string in the `binary` format, a string in the `text` format, and JSON in the other
          formats. Null for a tombstone.
      headers:
        description: The record headers, if there are any.
        type: array
        items: {$ref: '#/components/schemas/Header'}

  CommitRequest:
    description: The offsets to commit.
    type: object
    properties:
      offsets:
        description: >-
          The last processed offset of each partition; the node commits that offset plus one. Defaults to everything
          that the consumer has fetched.
        type: array
        items: {$ref: '#/components/schemas/PartitionOffset'}

  SeekRequest:
    description: The positions to seek to.
    type: object
    required: [offsets]
    properties:
      offsets:
        description: The next offset to fetch from each partition.
        type: array
        items: {$ref: '#/components/schemas/PartitionOffset'}

  PartitionOffset:
    description: An offset in a partition.
    type: object
    required: [topic, partition, offset]
    properties:
      topic:
        description: The topic name.
        type: string
      partition:
        description: The partition number.
        type: integer
      offset:
        description: The offset.
        type: integer

  CommittedOffsets:
    description: A group's committed offsets.
    type: object
    required: [offsets]
    properties:
      offsets:
        description: The offsets of the requested partitions.
        type: array
        items: {$ref: '#/components/schemas/CommittedOffset'}

  CommittedOffset:
    description: The committed offset of a partition.
    type: object
    required: [topic, partition, offset, metadata]
    properties:
      topic:
        description: The topic name.
        type: string
      partition:
        description: The partition number.
        type: integer
      offset:
        description: The offset of the next record to consume.
        type: integer
      metadata:
        description: Always empty.
        type: string

  ResourceMetadata:
    description: The location of a resource in the v3 API.
    type: object
    required: [self]
    properties:
      self:
        description: The URL that identifies the resource. Individual partitions and lags cannot be fetched by URL.
        type: string

  Relationship:
    description: A link to related resources in the v3 API.
    type: object
    required: [related]
    properties:
      related:
        description: The URL of the related resources.
        type: string

  KafkaClusterList:
    description: A list of clusters in the v3 API.
    type: object
    required: [kind, metadata, data]
    properties:
      kind:
        description: The resource type.
        type: string
        enum: [KafkaClusterList]
      metadata:
        description: The location of this resource.
        $ref: '#/components/schemas/ResourceMetadata'
      data:
        description: All clusters. The list is not paginated.
        type: array
        items: {$ref: '#/components/schemas/KafkaCluster'}

  KafkaCluster:
    description: A cluster in the v3 API.
    type: object
    required: [kind, metadata, cluster_id, topics, consumer_groups]
    properties:
      kind:
        description: The resource type.
        type: string
        enum: [KafkaCluster]
      metadata:
        description: The location of this resource.
        $ref: '#/components/schemas/ResourceMetadata'
      cluster_id:
        description: The cluster ID.
        type: string
      topics:
        description: A link to the cluster's topics.
        $ref: '#/components/schemas/Relationship'
      consumer_groups:
        description: A link to the cluster's consumer groups.
        $ref: '#/components/schemas/Relationship'

  KafkaTopicList:
    description: A list of topics in the v3 API.
    type: object
    required: [kind, metadata, data]
    properties:
      kind:
        description: The resource type.
        type: string
        enum: [KafkaTopicList]
      metadata:
        description: The location of this resource.
        $ref: '#/components/schemas/ResourceMetadata'
      data:
        description: All topics. The list is not paginated.
        type: array
        items: {$ref: '#/components/schemas/KafkaTopic'}

  KafkaTopic:
    description: A topic in the v3 API.
    type: object
    required: [kind, metadata, cluster_id, topic_name, is_internal, partitions_count, replication_factor, partitions,
      configs]
    properties:
      kind:
        description: The resource type.
        type: string
        enum: [KafkaTopic]
      metadata:
        description: The location of this resource.
        $ref: '#/components/schemas/ResourceMetadata'
      cluster_id:
        description: The cluster ID.
        type: string
      topic_name:
        description: The topic name.
        type: string
      is_internal:
        description: Whether this is an internal topic.
        type: boolean
      partitions_count:
        description: The number of partitions.
        type: integer
      replication_factor:
        description: The number of replicas of the first partition.
        type: integer
      partitions:
        description: A link to the topic's partitions.
        $ref: '#/components/schemas/Relationship'
      configs:
        description: A link to the topic's configs.
        $ref: '#/components/schemas/Relationship'

  KafkaPartitionList:
    description: A list of partitions in the v3 API.
    type: object
    required: [kind, metadata, data]
    properties:
      kind:
        description: The resource type.
        type: string
        enum: [KafkaPartitionList]
      metadata:
        description: The location of this resource.
        $ref: '#/components/schemas/ResourceMetadata'
      data:
        description: All partitions. The list is not paginated.
        type: array
        items: {$ref: '#/components/schemas/KafkaPartition'}

  KafkaPartition:
    description: A partition in the v3 API.
    type: object
    required: [kind, metadata, cluster_id, topic_name, partition_id, leader_id, replica_ids, in_sync_replica_ids]
    properties:
      kind:
        description: The resource type.
        type: string
        enum: [KafkaPartition]
      metadata:
        description: The location of this resource.
        $ref: '#/components/schemas/ResourceMetadata'
      cluster_id:
        description: The cluster ID.
        type: string
      topic_name:
        description: The topic name.
        type: string
      partition_id:
        description: The partition number.
        type: integer
      leader_id:
        description: The leader's broker ID, or -1 if there is no leader.
        type: integer
      replica_ids:
        description: The broker IDs of all replicas.
        type: array
        items: {type: integer}
      in_sync_replica_ids:
        description: The broker IDs of the in-sync replicas.
        type: array
        items: {type: integer}

  KafkaTopicConfigList:
    description: A list of topic configs in the v3 API.
    type: object
    required: [kind, metadata, data]
    properties:
      kind:
        description: The resource type.
        type: string
        enum: [KafkaTopicConfigList]
      metadata:
        description: The location of this resource.
        $ref: '#/components/schemas/ResourceMetadata'
      data:
        description: All topic configs. The list is not paginated.
        type: array
        items: {$ref: '#/components/schemas/KafkaTopicConfig'}

  KafkaTopicConfig:
    description: A topic config in the v3 API.
    type: object
    required: [kind, metadata, cluster_id, topic_name, name, value, is_default, is_read_only, is_sensitive, source]
    properties:
      kind:
        description: The resource type.
        type: string
        enum: [KafkaTopicConfig]
      metadata:
        description: The location of this resource.
        $ref: '#/components/schemas/ResourceMetadata'
      cluster_id:
        description: The cluster ID.
        type: string
      topic_name:
        description: The topic name.
        type: string
      name:
        description: The config name.
        type: string
      value:
        description: The effective value, or null if it is unset or sensitive.
        type: [string, 'null']
      is_default:
        description: True unless the topic overrides the config.
        type: boolean
      is_read_only:
        description: Whether the config is read-only.
        type: boolean
      is_sensitive:
        description: Whether the value is a secret.
        type: boolean
      source:
        description: Where the value comes from, such as `DYNAMIC_TOPIC_CONFIG` or `DEFAULT_CONFIG`.
        type: string

  KafkaConsumerGroupList:
    description: A list of consumer groups in the v3 API.
    type: object
    required: [kind, metadata, data]
    properties:
      kind:
        description: The resource type.
        type: string
        enum: [KafkaConsumerGroupList]
      metadata:
        description: The location of this resource.
        $ref: '#/components/schemas/ResourceMetadata'
      data:
        description: All consumer groups. The list is not paginated.
        type: array
        items: {$ref: '#/components/schemas/KafkaConsumerGroup'}

  KafkaConsumerGroup:
    description: A consumer group in the v3 API.
    type: object
    required: [kind, metadata, cluster_id, consumer_group_id, lags]
    properties:
      kind:
        description: The resource type.
        type: string
        enum: [KafkaConsumerGroup]
      metadata:
        description: The location of this resource.
        $ref: '#/components/schemas/ResourceMetadata'
      cluster_id:
        description: The cluster ID.
        type: string
      consumer_group_id:
        description: The group ID.
        type: string
      state:
        description: The group's state. Omitted in lists.
        type: string
      lags:
        description: A link to the group's lag.
        $ref: '#/components/schemas/Relationship'

  KafkaConsumerLagList:
    description: A list of partition lags in the v3 API.
    type: object
    required: [kind, metadata, data]
    properties:
      kind:
        description: The resource type.
        type: string
        enum: [KafkaConsumerLagList]
      metadata:
        description: The location of this resource.
        $ref: '#/components/schemas/ResourceMetadata'
      data:
        description: All partition lags. The list is not paginated.
        type: array
        items: {$ref: '#/components/schemas/KafkaConsumerLag'}

  KafkaConsumerLag:
    description: A consumer group's lag in one partition.
    type: object
    required: [kind, metadata, cluster_id, consumer_group_id, topic_name, partition_id, current_offset, log_end_offset,
      lag]
    properties:
      kind:
        description: The resource type.
        type: string
        enum: [KafkaConsumerLag]
      metadata:
        description: The location of this resource.
        $ref: '#/components/schemas/ResourceMetadata'
      cluster_id:
        description: The cluster ID.
        type: string
      consumer_group_id:
        description: The group ID.
        type: string
      topic_name:
        description: The topic name.
        type: string
      partition_id:
        description: The partition number.
        type: integer
      current_offset:
        description: The committed offset, or -1 if the group has not committed one.
        type: integer
      log_end_offset:
        description: The partition's end offset, or null if it is unknown.
        type: [integer, 'null']
      lag:
        description: The lag in records, or null if it is unknown.
        type: [integer, 'null']

  CreateTopicRequest:
    description: A topic to create.
    type: object
    required: [topic_name]
    properties:
      topic_name:
        description: The topic name.
        type: string
      partitions_count:
        description: The number of partitions. Defaults to `num.partitions`.
        type: integer
      replication_factor:
        description: The number of replicas. If it is absent, the cluster's default applies.
        type: integer
      configs:
        description: The topic configs to override.
        type: array
        items: {$ref: '#/components/schemas/ConfigEntry'}
      validate_only:
        description: If true, validates the request without creating the topic.
        type: boolean

  ConfigEntry:
    description: A config of a new topic.
    type: object
    required: [name, value]
    properties:
      name:
        description: The config name.
        type: string
      value:
        description: The config value.
        type: string

  ConfigValue:
    description: The new value of a topic config.
    type: object
    required: [value]
    properties:
      value:
        description: The config value.
        type: string

  AlterConfigsRequest:
    description: Changes to a topic's configs.
    type: object
    required: [data]
    properties:
      data:
        description: The changes. Other configs keep their values.
        type: array
        items: {$ref: '#/components/schemas/ConfigChange'}

  ConfigChange:
    description: A change to one topic config.
    type: object
    required: [name]
    properties:
      name:
        description: The config name.
        type: string
      operation:
        description: Whether to set the config or reset it to its default. Defaults to `SET`.
        type: string
        enum: [SET, DELETE]
      value:
        description: The new value. Required for `SET`.
        type: string

  ProduceRecordV3:
    description: A record to produce with the v3 API. The body is a sequence of these objects, not an array.
    type: object
    properties:
      key:
        description: The key.
        $ref: '#/components/schemas/RecordData'
      value:
        description: The value. Omit it for a tombstone.
        $ref: '#/components/schemas/RecordData'
      partition_id:
        description: The target partition. Chosen by key by default.
        type: [integer, 'null']
      timestamp:
        description: The timestamp in ISO 8601 format, such as `2026-12-22T10:00:00Z`. Defaults to the current time.
        type: [string, 'null']
      headers:
        description: The record headers.
        type: array
        items: {$ref: '#/components/schemas/Header'}

  RecordData:
    description: >-
      A key or value in the v3 API. Specify at most one of `schema`, `schema_id` and `schema_version`. By default,
      types that need a schema use the subject's latest version.
    type: object
    properties:
      type:
        description: The encoding. If it is absent, the registered schema determines it.
        type: string
        enum: [BINARY, STRING, JSON, AVRO, JSONSCHEMA, PROTOBUF]
      data:
        description: >-
          The content: a Base64 string for `BINARY`, a string for `STRING`, and JSON for the other types.
      subject:
        description: The schema's subject. Overrides `subject_name_strategy`.
        type: string
      subject_name_strategy:
        description: How to derive the subject. Defaults to `TOPIC_NAME`.
        type: string
        enum: [TOPIC_NAME, RECORD_NAME, TOPIC_RECORD_NAME]
      schema:
        description: A schema, which is registered if it is new. Requires `type`.
        type: string
      schema_id:
        description: The ID of a registered schema.
        type: integer
      schema_version:
        description: A version of the subject.
        type: integer

  ProduceResultV3:
    description: >-
      The result of producing one record with the v3 API. The response has one result per line, in request order. A
      failed result has only the error fields.
    type: object
    required: [error_code]
    properties:
      error_code:
        description: 200 on success, and otherwise an error code such as 400 or 503.
        type: integer
      message:
        description: A description of the error.
        type: string
      error:
        description: A copy of `message`, present only if the error ends the stream.
        type: string
      cluster_id:
        description: The cluster ID.
        type: string
      topic_name:
        description: The topic name.
        type: string
      partition_id:
        description: The record's partition.
        type: integer
      offset:
        description: The record's offset.
        type: integer
      key:
        description: How the key was serialized. Absent for a null key.
        $ref: '#/components/schemas/SerializedData'
      value:
        description: How the value was serialized. Absent for a null value.
        $ref: '#/components/schemas/SerializedData'

  SerializedData:
    description: How a key or value was serialized.
    type: object
    required: [type, size]
    properties:
      type:
        description: The encoding.
        type: string
        enum: [BINARY, STRING, JSON, AVRO, JSONSCHEMA, PROTOBUF]
      size:
        description: The serialized size in bytes.
        type: integer
      subject:
        description: The subject, if a schema was used.
        type: string
      schema_id:
        description: The schema ID, if a schema was used.
        type: integer
      schema_version:
        description: The subject's version, if a schema was used.
        type: integer
