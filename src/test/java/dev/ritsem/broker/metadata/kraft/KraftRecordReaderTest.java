package dev.ritsem.broker.metadata.kraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Partition;
import dev.ritsem.broker.metadata.kraft.KraftRecord.PartitionChange;
import dev.ritsem.testing.Seeds;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads records that Kafka's own classes have written. */
class KraftRecordReaderTest {
  private static final int RECORDS = 50;

  private final Random random = Seeds.random(17);

  /** A record that is read up to its last byte was read with the right fields. */
  @ParameterizedTest
  @EnumSource
  void readsEachTypeInEachVersion(MetadataRecordType type) throws Exception {
    for (short version = type.lowestSupportedVersion();
        version <= type.highestSupportedVersion();
        version++) {
      for (int i = 0; i < RECORDS; i++) {
        ApiMessage message = type.newMetadataRecord();
        fill(message, version);
        assertThat(KraftRecordReader.read(write(message, version))).isNotNull();
      }
    }
  }

  @Test
  void readsTheFieldsOfPartitions() {
    Uuid topic = Uuid.randomUuid();
    Uuid directory = Uuid.randomUuid();
    PartitionRecord written =
        new PartitionRecord()
            .setPartitionId(3)
            .setTopicId(topic)
            .setReplicas(List.of(1, 2, 3))
            .setIsr(List.of(2))
            .setRemovingReplicas(List.of(3))
            .setAddingReplicas(List.of(1))
            .setLeader(2)
            .setLeaderEpoch(7)
            .setPartitionEpoch(9)
            .setDirectories(List.of(directory, directory, directory))
            .setEligibleLeaderReplicas(List.of(1))
            .setLastKnownElr(List.of(2));

    assertThat(KraftRecordReader.read(write(written, (short) 2)))
        .isEqualTo(
            new Partition(
                id(topic),
                3,
                List.of(1, 2, 3),
                List.of(2),
                List.of(3),
                List.of(1),
                2,
                7,
                9,
                List.of(id(directory), id(directory), id(directory)),
                List.of(1),
                List.of(2)));
  }

  @Test
  void aChangeKeepsWhatItDoesNotName() {
    Uuid topic = Uuid.randomUuid();

    assertThat(
            KraftRecordReader.read(
                write(
                    new PartitionChangeRecord().setPartitionId(1).setTopicId(topic).setLeader(-1),
                    (short) 2)))
        .isEqualTo(new PartitionChange(id(topic), 1, null, -1, null, null, null, null, null, null));
    assertThat(
            KraftRecordReader.read(
                write(
                    new PartitionChangeRecord()
                        .setPartitionId(1)
                        .setTopicId(topic)
                        .setIsr(List.of())
                        .setEligibleLeaderReplicas(List.of(4)),
                    (short) 2)))
        .isEqualTo(
            new PartitionChange(
                id(topic),
                1,
                List.of(),
                KraftRecord.NO_LEADER_CHANGE,
                null,
                null,
                null,
                null,
                List.of(4),
                null));
  }

  @Test
  void refusesWhatALaterKafkaMayWrite() {
    assertThatThrownBy(() -> KraftRecordReader.read(ByteBuffer.wrap(new byte[] {1, 99, 0, 0})))
        .isInstanceOf(KraftFormatException.class)
        .hasMessage("a record has the unknown type 99");
    assertThatThrownBy(() -> KraftRecordReader.read(ByteBuffer.wrap(new byte[] {1, 2, 5, 0})))
        .isInstanceOf(KraftFormatException.class)
        .hasMessage("a Topic has version 5, but the latest supported version is 0");
  }

  private static TopicId id(Uuid uuid) {
    return new TopicId(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
  }

  private static ByteBuffer write(ApiMessage message, short version) {
    ObjectSerializationCache cache = new ObjectSerializationCache();
    ByteBuffer value = ByteBuffer.allocate(3 + message.size(cache, version));
    ByteBufferAccessor out = new ByteBufferAccessor(value);
    out.writeUnsignedVarint(1);
    out.writeUnsignedVarint(message.apiKey());
    out.writeUnsignedVarint(version);
    message.write(out, cache, version);
    return value.flip();
  }

  /** Sets some fields to random values; those that the version does not have stay as they are. */
  private void fill(Object message, short version) throws Exception {
    for (Method setter : message.getClass().getMethods()) {
      if (setter.getName().startsWith("set") && random.nextInt(4) > 0) {
        Object before =
            message
                .getClass()
                .getMethod(
                    Character.toLowerCase(setter.getName().charAt(3))
                        + setter.getName().substring(4))
                .invoke(message);
        setter.invoke(message, value(setter.getGenericParameterTypes()[0], version));
        if (message instanceof ApiMessage whole && !isWritable(whole, version)) {
          setter.invoke(message, before);
        }
      }
    }
    if (message instanceof ApiMessage whole && random.nextBoolean()) {
      whole.unknownTaggedFields().add(new RawTaggedField(77, new byte[] {1, 2, 3}));
    }
  }

  private static boolean isWritable(ApiMessage message, short version) {
    try {
      write(message, version);
      return true;
    } catch (org.apache.kafka.common.errors.UnsupportedVersionException notInThisVersion) {
      return false;
    }
  }

  private Object value(Type type, short version) throws Exception {
    if (type instanceof ParameterizedType list) {
      List<Object> elements = new ArrayList<>();
      for (int i = random.nextInt(4); i > 0; i--) {
        elements.add(value(list.getActualTypeArguments()[0], version));
      }
      Class<?> raw = (Class<?>) list.getRawType();
      return raw.isAssignableFrom(ArrayList.class)
          ? elements
          : raw.getConstructor(java.util.Iterator.class).newInstance(elements.iterator());
    }
    Class<?> plain = (Class<?>) type;
    if (plain == int.class || plain == Integer.class) {
      return random.nextInt(1 << 16); // ports fit too
    } else if (plain == long.class) {
      return random.nextLong();
    } else if (plain == short.class) {
      return (short) random.nextInt();
    } else if (plain == byte.class) {
      return (byte) random.nextInt();
    } else if (plain == boolean.class) {
      return random.nextBoolean();
    } else if (plain == double.class) {
      return random.nextDouble();
    } else if (plain == String.class) {
      return "s".repeat(random.nextInt(200));
    } else if (plain == Uuid.class) {
      return new Uuid(random.nextLong(), random.nextLong());
    } else if (plain == byte[].class) {
      byte[] bytes = new byte[random.nextInt(40)];
      random.nextBytes(bytes);
      return bytes;
    }
    Object element = plain.getConstructor().newInstance();
    if (element instanceof Collection<?> collection) {
      Class<?> elementType = plain.getMethod("find", String.class).getReturnType();
      for (int i = random.nextInt(3); i > 0; i--) {
        Collection.class
            .getMethod("add", Object.class)
            .invoke(collection, value(elementType, version));
      }
    } else {
      fill(element, version);
    }
    return element;
  }
}
