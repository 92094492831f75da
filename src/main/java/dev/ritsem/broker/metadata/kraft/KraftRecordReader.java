package dev.ritsem.broker.metadata.kraft;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.kraft.KraftRecord.AbortTransaction;
import dev.ritsem.broker.metadata.kraft.KraftRecord.AccessControlEntry;
import dev.ritsem.broker.metadata.kraft.KraftRecord.BeginTransaction;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Bytes;
import dev.ritsem.broker.metadata.kraft.KraftRecord.ClearElr;
import dev.ritsem.broker.metadata.kraft.KraftRecord.ClientQuota;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Config;
import dev.ritsem.broker.metadata.kraft.KraftRecord.DelegationToken;
import dev.ritsem.broker.metadata.kraft.KraftRecord.EndTransaction;
import dev.ritsem.broker.metadata.kraft.KraftRecord.FeatureLevel;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Ignored;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Partition;
import dev.ritsem.broker.metadata.kraft.KraftRecord.PartitionChange;
import dev.ritsem.broker.metadata.kraft.KraftRecord.ProducerIds;
import dev.ritsem.broker.metadata.kraft.KraftRecord.QuotaEntityPart;
import dev.ritsem.broker.metadata.kraft.KraftRecord.RegisterBroker;
import dev.ritsem.broker.metadata.kraft.KraftRecord.RemoveAccessControlEntry;
import dev.ritsem.broker.metadata.kraft.KraftRecord.RemoveDelegationToken;
import dev.ritsem.broker.metadata.kraft.KraftRecord.RemoveTopic;
import dev.ritsem.broker.metadata.kraft.KraftRecord.RemoveUserScramCredential;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Topic;
import dev.ritsem.broker.metadata.kraft.KraftRecord.UnregisterBroker;
import dev.ritsem.broker.metadata.kraft.KraftRecord.UserScramCredential;
import dev.ritsem.broker.metadata.kraft.KraftRecord.ZkMigrationState;
import dev.ritsem.wire.record.FieldReader;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of Kafka's metadata log: a frame version, the record's type and version, and its
 * fields in Kafka's flexible encoding. The types are those of Kafka 3.3 to 4.4. Types, versions and
 * bytes that are not known are errors, because a takeover without them would lose something;
 * unknown tagged fields are skipped, as Kafka does.
 */
final class KraftRecordReader {
  private static final int FRAME_VERSION = 1;

  private final FieldReader in;
  private final int version;

  /** Whether the tagged fields at the record's end are read. */
  private boolean ended;

  private KraftRecordReader(FieldReader in, int version) {
    this.in = in;
    this.version = version;
  }

  /** A type of records with its newest version that is known here. */
  private record Type(String name, int versionMax, Function<KraftRecordReader, KraftRecord> read) {}

  private static final Map<Integer, Type> TYPES =
      Map.ofEntries(
          type(0, "RegisterBroker", 4, KraftRecordReader::registerBroker),
          type(1, "UnregisterBroker", 0, KraftRecordReader::unregisterBroker),
          type(2, "Topic", 0, reader -> new Topic(reader.in.string(), reader.in.uuid())),
          type(3, "Partition", 2, KraftRecordReader::partition),
          type(4, "Config", 0, KraftRecordReader::config),
          type(5, "PartitionChange", 2, KraftRecordReader::partitionChange),
          type(7, "FenceBroker", 0, KraftRecordReader::idAndEpoch),
          type(8, "UnfenceBroker", 0, KraftRecordReader::idAndEpoch),
          type(9, "RemoveTopic", 0, reader -> new RemoveTopic(reader.in.uuid())),
          type(10, "DelegationToken", 0, KraftRecordReader::delegationToken),
          type(11, "UserScramCredential", 0, KraftRecordReader::scramCredential),
          type(
              12,
              "FeatureLevel",
              0,
              reader -> new FeatureLevel(reader.in.string(), reader.in.int16())),
          type(14, "ClientQuota", 0, KraftRecordReader::clientQuota),
          type(15, "ProducerIds", 0, KraftRecordReader::producerIds),
          type(17, "BrokerRegistrationChange", 3, KraftRecordReader::idAndEpoch),
          type(18, "AccessControlEntry", 0, KraftRecordReader::accessControlEntry),
          type(
              19,
              "RemoveAccessControlEntry",
              0,
              reader -> new RemoveAccessControlEntry(reader.in.uuid())),
          type(20, "NoOp", 0, reader -> new Ignored()),
          type(21, "ZkMigrationState", 0, reader -> new ZkMigrationState(reader.in.int8())),
          type(22, "RemoveUserScramCredential", 0, KraftRecordReader::removeScramCredential),
          type(23, "BeginTransaction", 0, reader -> new BeginTransaction()),
          type(24, "EndTransaction", 0, reader -> new EndTransaction()),
          type(25, "AbortTransaction", 0, reader -> new AbortTransaction()),
          type(
              26,
              "RemoveDelegationToken",
              0,
              reader -> new RemoveDelegationToken(reader.in.string())),
          type(27, "RegisterController", 0, KraftRecordReader::registerController),
          type(28, "ClearElr", 0, reader -> new ClearElr(reader.in.string())),
          type(29, "UnregisterController", 0, KraftRecordReader::unregisterController));

  private static Map.Entry<Integer, Type> type(
      int key, String name, int versionMax, Function<KraftRecordReader, KraftRecord> read) {
    return Map.entry(key, new Type(name, versionMax, read));
  }

  /**
   * Reads one value.
   *
   * @throws KraftFormatException if it is damaged, or of a later Kafka
   */
  static KraftRecord read(ByteBuffer value) {
    ByteBuffer rest = value.duplicate();
    FieldReader in = new FieldReader(rest, /* flexible= */ true);
    String name = "record";
    try {
      int frame = in.unsignedVarint();
      if (frame != FRAME_VERSION) {
        throw new KraftFormatException("a record has unsupported frame version " + frame);
      }
      int key = in.unsignedVarint();
      int version = in.unsignedVarint();
      Type type = TYPES.get(key);
      if (type == null) {
        throw new KraftFormatException("a record has the unknown type " + key);
      }
      name = type.name();
      if (version > type.versionMax()) {
        throw new KraftFormatException(
            "a %s has version %s, but the latest supported version is %s"
                .formatted(name, version, type.versionMax()));
      }
      KraftRecordReader reader = new KraftRecordReader(in, version);
      KraftRecord record = type.read().apply(reader);
      if (!reader.ended) {
        in.endOfStructure();
      }
      if (rest.hasRemaining()) {
        throw new KraftFormatException(
            "a %s has %s bytes after its last field".formatted(name, rest.remaining()));
      }
      return record;
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new KraftFormatException("a " + name + " is damaged: " + e, e);
    }
  }

  /** Reads the tagged fields at the end of the record, those that are known by their tag. */
  private Map<Integer, Object> end(Map<Integer, Supplier<?>> known) {
    Map<Integer, Object> fields = new HashMap<>();
    in.taggedFields(tag -> {
      Supplier<?> field = known.get(tag);
      Object content = field == null ? null : field.get();
      if (content != null) {
        fields.put(tag, content);
      }
    });
    ended = true;
    return fields;
  }

  private Ignored idAndEpoch() {
    in.int32();
    in.int64();
    return new Ignored();
  }

  private UnregisterBroker unregisterBroker() {
    int broker = in.int32();
    in.int64();
    return new UnregisterBroker(broker);
  }

  private Ignored unregisterController() {
    in.int32();
    return new Ignored();
  }

  private Ignored registerController() {
    in.int32();
    in.uuid();
    in.int8();
    endpointsAndFeatures();
    return new Ignored();
  }

  private RegisterBroker registerBroker() {
    int broker = in.int32();
    if (version >= 2) {
      in.int8(); // whether it is migrating from ZooKeeper
    }
    in.uuid();
    long epoch = in.int64();
    endpointsAndFeatures();
    in.nullableString(); // rack
    in.int8(); // whether it is fenced
    if (version >= 1) {
      in.int8(); // whether it is in a controlled shutdown
    }
    Map<Integer, Object> tagged = end(Map.of(0, this::uuids));
    return new RegisterBroker(broker, epoch, uuids(tagged.get(0), List.of()));
  }

  private void endpointsAndFeatures() {
    in.array(() -> {
      in.string();
      in.string();
      in.int16();
      in.int16();
      in.endOfStructure();
      return this;
    });
    in.array(() -> {
      in.string();
      in.int16();
      in.int16();
      in.endOfStructure();
      return this;
    });
  }

  private Partition partition() {
    int partition = in.int32();
    TopicId topic = in.uuid();
    List<Integer> replicas = ints();
    List<Integer> isr = ints();
    List<Integer> removing = ints();
    List<Integer> adding = ints();
    int leader = in.int32();
    int leaderEpoch = in.int32();
    int partitionEpoch = in.int32();
    List<TopicId> directories = version >= 1 ? uuids() : List.of();
    Map<Integer, Object> tagged = end(Map.of(1, in::nullableInts, 2, in::nullableInts));
    return new Partition(
        topic,
        partition,
        replicas,
        isr,
        removing,
        adding,
        leader,
        leaderEpoch,
        partitionEpoch,
        directories,
        Objects.requireNonNullElse(ints(tagged.get(1)), List.of()),
        Objects.requireNonNullElse(ints(tagged.get(2)), List.of()));
  }

  private PartitionChange partitionChange() {
    int partition = in.int32();
    TopicId topic = in.uuid();
    Map<Integer, Object> tagged =
        end(
            Map.of(
                0, in::nullableInts,
                1, in::int32,
                2, in::nullableInts,
                3, in::nullableInts,
                4, in::nullableInts,
                6, in::nullableInts,
                7, in::nullableInts,
                8, () -> in.nullableArray(in::uuid)));
    return new PartitionChange(
        topic,
        partition,
        ints(tagged.get(0)),
        (Integer) tagged.getOrDefault(1, KraftRecord.NO_LEADER_CHANGE),
        ints(tagged.get(2)),
        ints(tagged.get(3)),
        ints(tagged.get(4)),
        tagged.containsKey(8) ? uuids(tagged.get(8), List.of()) : null,
        ints(tagged.get(6)),
        ints(tagged.get(7)));
  }

  private Config config() {
    int type = in.int8();
    return new Config(type, in.string(), in.string(), in.nullableString());
  }

  private AccessControlEntry accessControlEntry() {
    return new AccessControlEntry(
        in.uuid(),
        in.int8(),
        in.string(),
        in.int8(),
        in.string(),
        in.string(),
        in.int8(),
        in.int8());
  }

  private UserScramCredential scramCredential() {
    return new UserScramCredential(in.string(), in.int8(), bytes(), bytes(), bytes(), in.int32());
  }

  private RemoveUserScramCredential removeScramCredential() {
    return new RemoveUserScramCredential(in.string(), in.int8());
  }

  private ClientQuota clientQuota() {
    List<QuotaEntityPart> entity =
        in.array(() -> {
          QuotaEntityPart part = new QuotaEntityPart(in.string(), in.nullableString());
          in.endOfStructure();
          return part;
        });
    return new ClientQuota(
        entity, in.string(), Double.longBitsToDouble(in.int64()), in.int8() != 0);
  }

  private DelegationToken delegationToken() {
    return new DelegationToken(
        in.string(),
        in.string(),
        in.array(in::string),
        in.int64(),
        in.int64(),
        in.int64(),
        in.string());
  }

  private ProducerIds producerIds() {
    return new ProducerIds(in.int32(), in.int64(), in.int64());
  }

  private Bytes bytes() {
    return new Bytes(Base64.getEncoder().encodeToString(in.bytes()));
  }

  private List<Integer> ints() {
    return in.array(in::int32);
  }

  private List<TopicId> uuids() {
    return in.array(in::uuid);
  }

  private static @Nullable List<Integer> ints(@Nullable Object tagged) {
    return tagged == null ? null : elements(tagged, Integer.class);
  }

  private static List<TopicId> uuids(@Nullable Object tagged, List<TopicId> otherwise) {
    return tagged == null ? otherwise : elements(tagged, TopicId.class);
  }

  private static <T> List<T> elements(Object list, Class<T> type) {
    List<T> elements = new ArrayList<>();
    for (Object element : (List<?>) list) {
      elements.add(type.cast(element));
    }
    return elements;
  }
}
