package dev.ritsem.broker.metadata.kraft;

import dev.ritsem.broker.metadata.kraft.KraftRecord.AccessControlEntry;
import dev.ritsem.broker.metadata.kraft.KraftRecord.ClientQuota;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Config;
import dev.ritsem.broker.metadata.kraft.KraftRecord.DelegationToken;
import dev.ritsem.broker.metadata.kraft.KraftRecord.FeatureLevel;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Partition;
import dev.ritsem.broker.metadata.kraft.KraftRecord.ProducerIds;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Topic;
import dev.ritsem.broker.metadata.kraft.KraftRecord.UserScramCredential;
import dev.ritsem.wire.record.FieldWriter;
import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * Writes the records with which a Kafka cluster can begin, the counterpart of {@link
 * KraftRecordReader}. Partitions have version 1, which Kafka reads since 3.7.
 */
final class KraftRecordWriter {
  private static final int FRAME_VERSION = 1;

  private KraftRecordWriter() {}

  /**
   * The value of the record.
   *
   * @throws IllegalArgumentException for a record that changes or removes something
   */
  static ByteBuffer write(KraftRecord record) {
    FieldWriter out = new FieldWriter(/* flexible= */ true);
    switch (record) {
      case FeatureLevel feature -> begin(out, 12, 0).string(feature.name()).int16(feature.level());
      case Topic topic -> begin(out, 2, 0).string(topic.name()).uuid(topic.id());
      case Partition partition -> write(begin(out, 3, 1), partition);
      case Config config ->
          begin(out, 4, 0)
              .int8(config.resourceType())
              .string(config.resourceName())
              .string(config.name())
              .string(config.value());
      case AccessControlEntry acl ->
          begin(out, 18, 0)
              .uuid(acl.id())
              .int8(acl.resourceType())
              .string(acl.resourceName())
              .int8(acl.patternType())
              .string(acl.principal())
              .string(acl.host())
              .int8(acl.operation())
              .int8(acl.permission());
      case UserScramCredential user ->
          begin(out, 11, 0)
              .string(user.name())
              .int8(user.mechanism())
              .bytes(decoded(user.salt()))
              .bytes(decoded(user.storedKey()))
              .bytes(decoded(user.serverKey()))
              .int32(user.iterations());
      case ClientQuota quota -> write(begin(out, 14, 0), quota);
      case DelegationToken token ->
          begin(out, 10, 0)
              .string(token.owner())
              .string(token.requester())
              .strings(token.renewers())
              .int64(token.issuedMs())
              .int64(token.maxMs())
              .int64(token.expiryMs())
              .string(token.tokenId());
      case ProducerIds ids ->
          begin(out, 15, 0)
              .int32(ids.broker())
              .int64(ids.brokerEpoch())
              .int64(ids.nextProducerId());
      default ->
          throw new IllegalArgumentException(
              "unsupported record in an initial snapshot: " + record);
    }
    return ByteBuffer.wrap(out.endOfStructure().toBytes());
  }

  private static FieldWriter begin(FieldWriter out, int key, int version) {
    return out.unsignedVarint(FRAME_VERSION).unsignedVarint(key).unsignedVarint(version);
  }

  private static void write(FieldWriter out, Partition partition) {
    out.int32(partition.partition())
        .uuid(partition.topic())
        .ints(partition.replicas())
        .ints(partition.isr())
        .ints(partition.removingReplicas())
        .ints(partition.addingReplicas())
        .int32(partition.leader())
        .int32(partition.leaderEpoch())
        .int32(partition.partitionEpoch())
        .arrayLength(partition.directories().size());
    partition.directories().forEach(out::uuid);
  }

  private static void write(FieldWriter out, ClientQuota quota) {
    out.arrayLength(quota.entity().size());
    quota.entity().forEach(part -> out.string(part.type()).string(part.name()).endOfStructure());
    out.string(quota.key())
        .int64(Double.doubleToLongBits(quota.value()))
        .int8(quota.remove() ? 1 : 0);
  }

  private static byte[] decoded(KraftRecord.Bytes bytes) {
    return Base64.getDecoder().decode(bytes.base64());
  }
}
