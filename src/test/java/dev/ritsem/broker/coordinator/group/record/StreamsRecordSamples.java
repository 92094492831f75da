package dev.ritsem.broker.coordinator.group.record;

import dev.ritsem.broker.coordinator.group.record.GroupEvent.RecordRemoved;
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
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The events of streams groups in the file of {@link GroupRecordFormatTest}. */
final class StreamsRecordSamples {
  private StreamsRecordSamples() {}

  static void addTo(Map<String, GroupEvent> events, long timeMs) {
    events.put(
        "streams-group",
        new StreamsGroupMetadata(
            "g", 9, 0x1122334455667788L, 3, new TreeMap<>(Map.of("num.standby.replicas", "1"))));
    events.put("streams-group-new", new StreamsGroupMetadata("g", 2, 0, -1, new TreeMap<>()));
    events.put(
        "streams-group-removed", new RecordRemoved("g", RecordType.STREAMS_GROUP_METADATA, null));
    events.put("streams-target", new StreamsGroupTargetAssignmentMetadata("g", 9, timeMs));
    events.put("streams-topology", new StreamsGroupTopology("g", topology()));
    events.put(
        "streams-member",
        new StreamsGroupMemberMetadata(
            "g",
            "m",
            "static",
            "rack",
            "client",
            "/127.0.0.1",
            300_000,
            3,
            "process",
            new Endpoint("host", 65_000),
            new TreeMap<>(Map.of("zone", "a"))));
    events.put(
        "streams-member-without-options",
        new StreamsGroupMemberMetadata(
            "g", "m", null, null, "", "", -1, 0, "p", null, new TreeMap<>()));
    events.put(
        "streams-target-of-member",
        new StreamsGroupTargetAssignmentMember(
            "g",
            "m",
            AssignedTasks.of(
                List.of(task("0", 0), task("0", 2)), List.of(task("1", 1)), List.of())));
    events.put(
        "streams-current",
        new StreamsGroupCurrentMemberAssignment(
            "g",
            "m",
            5,
            4,
            (byte) 2,
            AssignedTasks.of(List.of(task("0", 1), task("0", 2)), List.of(task("0", 4)), List.of()),
            AssignedTasks.of(List.of(task("1", 7)), List.of(), List.of(task("1", 8))),
            new TreeMap<>(Map.of(task("0", 1), 3, task("0", 2), 5, task("1", 7), 2))));
    events.put(
        "streams-current-removed",
        new RecordRemoved("g", RecordType.STREAMS_GROUP_CURRENT_MEMBER_ASSIGNMENT, "m"));
  }

  private static StreamsTopology topology() {
    return new StreamsTopology(
        3,
        List.of(
            new Subtopology(
                "0",
                List.of("a", "b"),
                List.of(),
                List.of(
                    new InternalTopic(
                        "store-changelog",
                        0,
                        (short) 0,
                        new TreeMap<>(Map.of("cleanup.policy", "compact")))),
                List.of("s-repartition"),
                List.of(new InternalTopic("r-repartition", 4, (short) 3, new TreeMap<>())),
                List.of(new CopartitionGroup(List.of((short) 1), List.of(), List.of((short) 0))))));
  }

  private static TaskId task(String subtopology, int partition) {
    return new TaskId(subtopology, partition);
  }
}
