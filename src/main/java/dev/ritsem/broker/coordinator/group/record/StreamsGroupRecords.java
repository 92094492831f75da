package dev.ritsem.broker.coordinator.group.record;

import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.Endpoint;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.CopartitionGroup;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.wire.record.FieldReader;
import dev.ritsem.wire.record.FieldWriter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The formats of the records of streams groups. */
public final class StreamsGroupRecords {
  private static final int VALIDATED_TOPOLOGY_TAG = 0;
  private static final int ASSIGNMENT_CONFIGS_TAG = 1;
  private static final int ASSIGNMENT_TIMESTAMP_TAG = 0;
  private static final int ASSIGNMENT_EPOCHS_TAG = 0;
  private static final int STRUCTURE = 1;
  private static final int NO_STRUCTURE = -1;
  private static final int UNSIGNED_SHORT = 0xFFFF;

  public static final List<RecordSchema<?>> SCHEMAS =
      List.of(
          new RecordSchema<>(
              RecordType.STREAMS_GROUP_METADATA,
              StreamsGroupMetadata.class,
              StreamsGroupRecords::write,
              (group, none, in) -> metadata(group, in)),
          new RecordSchema<>(
              RecordType.STREAMS_GROUP_MEMBER_METADATA,
              StreamsGroupMemberMetadata.class,
              StreamsGroupMemberMetadata::memberId,
              StreamsGroupRecords::write,
              StreamsGroupRecords::member),
          new RecordSchema<>(
              RecordType.STREAMS_GROUP_TARGET_ASSIGNMENT_METADATA,
              StreamsGroupTargetAssignmentMetadata.class,
              (out, target) ->
                  out.int32(target.assignmentEpoch())
                      .endWithLong(ASSIGNMENT_TIMESTAMP_TAG, target.assignmentTimestampMs()),
              (group, none, in) ->
                  new StreamsGroupTargetAssignmentMetadata(
                      group, in.int32(), in.endWithLong(ASSIGNMENT_TIMESTAMP_TAG))),
          new RecordSchema<>(
              RecordType.STREAMS_GROUP_TARGET_ASSIGNMENT_MEMBER,
              StreamsGroupTargetAssignmentMember.class,
              StreamsGroupTargetAssignmentMember::memberId,
              (out, target) -> {
                write(out, target.tasks(), Map.of());
                out.endOfStructure();
              },
              (group, member, in) ->
                  new StreamsGroupTargetAssignmentMember(
                      group, member, tasks(in, new TreeMap<>()))),
          new RecordSchema<>(
              RecordType.STREAMS_GROUP_CURRENT_MEMBER_ASSIGNMENT,
              StreamsGroupCurrentMemberAssignment.class,
              StreamsGroupCurrentMemberAssignment::memberId,
              StreamsGroupRecords::write,
              StreamsGroupRecords::current),
          new RecordSchema<>(
              RecordType.STREAMS_GROUP_TOPOLOGY,
              StreamsGroupTopology.class,
              (out, group) -> write(out, group.topology()),
              (group, none, in) -> new StreamsGroupTopology(group, topology(in))));

  private StreamsGroupRecords() {}

  private static void write(FieldWriter out, StreamsGroupMetadata group) {
    out.int32(group.epoch()).int64(group.metadataHash());
    SortedMap<Integer, byte[]> tagged = new TreeMap<>();
    if (group.validatedTopologyEpoch() != StreamsGroupMetadata.NOT_VALIDATED) {
      tagged.put(
          VALIDATED_TOPOLOGY_TAG,
          new FieldWriter(true).int32(group.validatedTopologyEpoch()).toBytes());
    }
    if (!group.assignmentConfigs().isEmpty()) {
      FieldWriter configs = new FieldWriter(true);
      write(configs, group.assignmentConfigs());
      tagged.put(ASSIGNMENT_CONFIGS_TAG, configs.toBytes());
    }
    out.taggedFields(tagged);
  }

  private static StreamsGroupMetadata metadata(String group, FieldReader in) {
    int epoch = in.int32();
    long hash = in.int64();
    int[] validated = {StreamsGroupMetadata.NOT_VALIDATED};
    SortedMap<String, String> configs = new TreeMap<>();
    in.taggedFields(tag -> {
      if (tag == VALIDATED_TOPOLOGY_TAG) {
        validated[0] = in.int32();
      } else if (tag == ASSIGNMENT_CONFIGS_TAG) {
        List<Map.Entry<String, String>> pairs = in.nullableArray(() -> pair(in));
        if (pairs != null) {
          pairs.forEach(pair -> configs.put(pair.getKey(), pair.getValue()));
        }
      }
    });
    return new StreamsGroupMetadata(group, epoch, hash, validated[0], configs);
  }

  private static void write(FieldWriter out, StreamsGroupMemberMetadata member) {
    out.string(member.instanceId())
        .string(member.rackId())
        .string(member.clientId())
        .string(member.clientHost())
        .int32(member.rebalanceTimeoutMs())
        .int32(member.topologyEpoch())
        .string(member.processId());
    Endpoint endpoint = member.userEndpoint();
    if (endpoint == null) {
      out.int8(NO_STRUCTURE);
    } else {
      out.int8(STRUCTURE).string(endpoint.host()).int16(endpoint.port()).endOfStructure();
    }
    write(out, member.clientTags());
    out.endOfStructure();
  }

  private static StreamsGroupMemberMetadata member(String group, String id, FieldReader in) {
    return new StreamsGroupMemberMetadata(
        group,
        id,
        in.nullableString(),
        in.nullableString(),
        in.string(),
        in.string(),
        in.int32(),
        in.int32(),
        in.string(),
        endpoint(in),
        pairs(in));
  }

  private static @Nullable Endpoint endpoint(FieldReader in) {
    if (in.int8() < 0) {
      return null;
    }
    Endpoint endpoint = new Endpoint(in.string(), in.int16() & UNSIGNED_SHORT);
    in.endOfStructure();
    return endpoint;
  }

  private static void write(FieldWriter out, StreamsGroupCurrentMemberAssignment current) {
    out.int32(current.memberEpoch()).int32(current.previousMemberEpoch()).int8(current.state());
    write(out, current.assigned(), current.activeSince());
    write(out, current.pendingRevocation(), current.activeSince());
    out.endOfStructure();
  }

  private static StreamsGroupCurrentMemberAssignment current(
      String group, String member, FieldReader in) {
    int epoch = in.int32();
    int previousEpoch = in.int32();
    byte state = in.int8();
    SortedMap<TaskId, Integer> activeSince = new TreeMap<>();
    return new StreamsGroupCurrentMemberAssignment(
        group,
        member,
        epoch,
        previousEpoch,
        state,
        tasks(in, activeSince),
        tasks(in, activeSince),
        activeSince);
  }

  /** Writes active tasks with their epochs, then standby and warm-up tasks, which have none. */
  private static void write(FieldWriter out, AssignedTasks tasks, Map<TaskId, Integer> since) {
    write(out, tasks.active(), since);
    write(out, tasks.standby(), Map.of());
    write(out, tasks.warmup(), Map.of());
  }

  private static void write(
      FieldWriter out, SortedSet<TaskId> tasks, Map<TaskId, Integer> assignedSince) {
    SortedMap<String, List<Integer>> bySubtopology = TaskId.bySubtopology(tasks);
    out.arrayLength(bySubtopology.size());
    bySubtopology.forEach((id, partitions) -> {
      out.string(id).ints(partitions);
      List<Integer> epochs =
          partitions.stream()
              .map(partition -> assignedSince.get(new TaskId(id, partition)))
              .filter(Objects::nonNull)
              .toList();
      if (epochs.size() == partitions.size()) {
        out.taggedField(ASSIGNMENT_EPOCHS_TAG, new FieldWriter(true).ints(epochs).toBytes());
      } else {
        out.endOfStructure();
      }
    });
  }

  private static AssignedTasks tasks(FieldReader in, SortedMap<TaskId, Integer> activeSince) {
    return new AssignedTasks(
        taskIds(in, activeSince), taskIds(in, new TreeMap<>()), taskIds(in, new TreeMap<>()));
  }

  private static SortedSet<TaskId> taskIds(FieldReader in, SortedMap<TaskId, Integer> since) {
    SortedSet<TaskId> tasks = new TreeSet<>();
    for (int rest = in.arrayLength(); rest > 0; rest--) {
      String subtopology = in.string();
      List<Integer> partitions = in.array(in::int32);
      List<Integer> epochs = in.<List<Integer>>taggedField(ASSIGNMENT_EPOCHS_TAG, in::nullableInts);
      for (int i = 0; i < partitions.size(); i++) {
        TaskId task = new TaskId(subtopology, partitions.get(i));
        tasks.add(task);
        if (epochs != null && epochs.size() == partitions.size()) {
          since.put(task, epochs.get(i));
        }
      }
    }
    return tasks;
  }

  private static void write(FieldWriter out, StreamsTopology topology) {
    out.int32(topology.epoch());
    write(
        out,
        topology.subtopologies(),
        (to, subtopology) -> {
          to.string(subtopology.id())
              .strings(subtopology.sourceTopics())
              .strings(subtopology.sourceTopicRegex());
          write(to, subtopology.changelogTopics(), StreamsGroupRecords::write);
          to.strings(subtopology.repartitionSinkTopics());
          write(to, subtopology.repartitionSourceTopics(), StreamsGroupRecords::write);
          write(to, subtopology.copartitionGroups(), StreamsGroupRecords::write);
        });
    out.endOfStructure();
  }

  private static void write(FieldWriter out, InternalTopic topic) {
    out.string(topic.name()).int32(topic.partitions()).int16(topic.replicationFactor());
    write(out, topic.configs());
  }

  private static void write(FieldWriter out, CopartitionGroup group) {
    for (List<Short> indexes :
        List.of(group.sourceTopics(), group.sourceTopicRegex(), group.repartitionSourceTopics())) {
      out.arrayLength(indexes.size());
      indexes.forEach(out::int16);
    }
  }

  private static StreamsTopology topology(FieldReader in) {
    return new StreamsTopology(in.int32(), array(in, () -> subtopology(in)));
  }

  private static Subtopology subtopology(FieldReader in) {
    return new Subtopology(
        in.string(),
        in.array(in::string),
        in.array(in::string),
        array(in, () -> internalTopic(in)),
        in.array(in::string),
        array(in, () -> internalTopic(in)),
        array(
            in,
            () ->
                new CopartitionGroup(
                    in.array(in::int16), in.array(in::int16), in.array(in::int16))));
  }

  private static InternalTopic internalTopic(FieldReader in) {
    return new InternalTopic(in.string(), in.int32(), in.int16(), pairs(in));
  }

  /** Writes structures without tagged fields. */
  private static <T> void write(
      FieldWriter out, Collection<T> elements, BiConsumer<FieldWriter, T> fields) {
    out.arrayLength(elements.size());
    for (T element : elements) {
      fields.accept(out, element);
      out.endOfStructure();
    }
  }

  /** Reads structures and skips their tagged fields. */
  private static <T> List<T> array(FieldReader in, Supplier<T> fields) {
    return in.array(() -> {
      T element = fields.get();
      in.endOfStructure();
      return element;
    });
  }

  private static void write(FieldWriter out, SortedMap<String, String> pairs) {
    write(out, pairs.entrySet(), (to, pair) -> to.string(pair.getKey()).string(pair.getValue()));
  }

  private static SortedMap<String, String> pairs(FieldReader in) {
    SortedMap<String, String> pairs = new TreeMap<>();
    in.array(() -> pair(in)).forEach(pair -> pairs.put(pair.getKey(), pair.getValue()));
    return pairs;
  }

  private static Map.Entry<String, String> pair(FieldReader in) {
    Map.Entry<String, String> pair = Map.entry(in.string(), in.string());
    in.endOfStructure();
    return pair;
  }
}
