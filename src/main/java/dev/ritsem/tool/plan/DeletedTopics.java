package dev.ritsem.tool.plan;

import static dev.ritsem.tool.plan.AdminAnswers.get;

import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.LogDirsDescription;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.tool.plan.Change.Step;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;

/** Finds what is lost with the topics that a plan deletes. */
public final class DeletedTopics {
  private static final String CONSUMER = "consumer";

  private final Admin admin;

  private DeletedTopics(Admin admin) {
    this.admin = admin;
  }

  /** Returns the plan with a warning at each deletion: records, bytes, last record, groups. */
  public static Plan describe(Plan plan, Admin admin) {
    DeletedTopics topics = new DeletedTopics(admin);
    return new Plan(
        plan.changes().stream()
            .map(change ->
                change.step() == Step.DELETE_TOPIC
                    ? change.withWarning(topics.contents(change.name()))
                    : change)
            .toList(),
        plan.refused(),
        plan.extras(),
        plan.problems(),
        plan.notices());
  }

  private String contents(String topic) {
    TopicDescription description = get(admin.describeTopic(topic));
    List<TopicPartition> partitions =
        description.partitions().stream()
            .map(partition -> new TopicPartition(topic, partition.partition()))
            .toList();
    long records =
        sum(offsets(partitions, OffsetQuery.latest()))
            - sum(offsets(partitions, OffsetQuery.earliest()));
    long last =
        offsets(partitions, OffsetQuery.maxTimestamp()).stream()
            .mapToLong(OffsetAndTimestamp::timestamp)
            .max()
            .orElse(-1);
    Set<String> groups = groups(partitions);
    LogDirsDescription disks = get(admin.describeLogDirs());
    return String.format(
        Locale.ROOT,
        "up to %,d records and %s bytes will be lost%s%s",
        records,
        disks.missing().isEmpty()
            ? String.format(Locale.ROOT, "%,d", partitions.stream().mapToLong(disks::bytesOf).sum())
            : "an unknown number of",
        last < 0 ? "" : ", last written at " + Instant.ofEpochMilli(last),
        groups.isEmpty() ? "" : "; groups with offsets: " + String.join(", ", groups));
  }

  private List<OffsetAndTimestamp> offsets(List<TopicPartition> partitions, OffsetQuery spec) {
    return List.copyOf(
        get(admin.listOffsets(
                partitions.stream().collect(Collectors.toMap(one -> one, one -> spec))))
            .values());
  }

  private static long sum(List<OffsetAndTimestamp> offsets) {
    return offsets.stream().mapToLong(OffsetAndTimestamp::offset).sum();
  }

  private Set<String> groups(List<TopicPartition> partitions) {
    List<String> consumers =
        get(admin.listGroups()).stream()
            .filter(group -> group.protocol().isEmpty() || group.protocol().equals(CONSUMER))
            .map(GroupListing::groupId)
            .toList();
    Set<String> groups = new TreeSet<>();
    if (!consumers.isEmpty()) {
      get(admin.listConsumerGroupOffsets(consumers))
          .forEach((group, offsets) -> {
            if (partitions.stream().anyMatch(offsets::containsKey)) {
              groups.add(group);
            }
          });
    }
    return groups;
  }
}
