package dev.ritsem.broker.coordinator.group.record;

import dev.ritsem.broker.coordinator.CoordinatorEventFormat;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.GroupEvent.RecordRemoved;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent.OffsetCommitted;
import dev.ritsem.wire.record.FieldReader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The format of group events in {@code __consumer_offsets}, byte for byte that of Kafka 4.3. A key
 * starts with its record type, a value with its version (two bytes each); the rest follows Kafka's
 * published message schemas (group-coordinator's {@code common/message/*.json}). Old versions of
 * values can be read. Unknown types are read as null: transitional records of Kafka 4.0, and future
 * types.
 */
public final class GroupRecordFormat implements CoordinatorEventFormat<GroupEvent> {
  private final Map<RecordType, RecordSchema<?>> byType;
  private final Map<Class<?>, RecordSchema<?>> byEvent;

  /**
   * @param schemas of all events but those of offsets and classic groups
   */
  public GroupRecordFormat(List<RecordSchema<?>> schemas) {
    this.byType = schemas.stream().collect(Collectors.toMap(RecordSchema::type, schema -> schema));
    this.byEvent =
        schemas.stream().collect(Collectors.toMap(RecordSchema::event, schema -> schema));
  }

  @Override
  public String entityId(GroupEvent event) {
    return event.groupId();
  }

  @Override
  public boolean isReplaceable(ByteBuffer key) {
    return true;
  }

  @Override
  public byte[] key(GroupEvent event) {
    if (event instanceof OffsetEvent offset) {
      return OffsetRecords.key(offset);
    }
    if (event instanceof ClassicGroupEvent group) {
      return ClassicGroupRecords.key(group);
    }
    return event instanceof RecordRemoved removed
        ? RecordSchema.key(removed)
        : schema(event).key(event);
  }

  @Override
  public byte @Nullable [] value(GroupEvent event, int bytesMax) {
    if (event instanceof OffsetEvent) {
      return event instanceof OffsetCommitted offset
          ? OffsetRecords.value(offset.committed())
          : null;
    }
    if (event instanceof ClassicGroupEvent) {
      return event instanceof ClassicGroupMetadata group
          ? ClassicGroupRecords.value(group, bytesMax)
          : null;
    }
    return event instanceof RecordRemoved ? null : schema(event).value(event, bytesMax);
  }

  @Override
  public @Nullable GroupEvent decode(ByteBuffer key, @Nullable ByteBuffer value) {
    RecordType type = RecordType.of(key.getShort());
    if (type == null) {
      return null;
    }
    FieldReader in = new FieldReader(key, false);
    return switch (type) {
      case LEGACY_OFFSET_COMMIT, OFFSET_COMMIT -> OffsetRecords.decode(in, value);
      case CLASSIC_GROUP_METADATA -> ClassicGroupRecords.decode(in, value);
      default -> Objects.requireNonNull(byType.get(type)).decode(in, value);
    };
  }

  private RecordSchema<?> schema(GroupEvent event) {
    return Objects.requireNonNull(byEvent.get(event.getClass()));
  }
}
