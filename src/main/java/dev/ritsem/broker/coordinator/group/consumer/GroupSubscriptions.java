package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.modern.TopicsHash;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupRegularExpression;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The subscribed topics of a group's members, by name or by pattern, for one state and one image.
 * Equal subscriptions are looked up once.
 */
final class GroupSubscriptions {
  private final ConsumerGroupState state;
  private final TopicsImage topics;
  private final Map<List<Object>, Set<TopicId>> known = new HashMap<>();

  GroupSubscriptions(ConsumerGroupState state, TopicsImage topics) {
    this.state = state;
    this.topics = topics;
  }

  /** The existing topics that a member subscribes to. */
  Set<TopicId> topicIds(Member member) {
    return known.computeIfAbsent(
        List.of(member.requireMetadata().subscribedTopicNames(), member.pattern()),
        same -> {
          Set<TopicId> ids = new HashSet<>();
          for (String name : names(member)) {
            TopicImage topic = topics.find(name);
            if (topic != null) {
              ids.add(topic.id());
            }
          }
          return Set.copyOf(ids);
        });
  }

  /** The partition count of a subscribed topic. */
  int partitions(TopicId topic) {
    TopicImage image = topics.find(topic);
    return image == null ? 0 : image.partitions().size();
  }

  /** The patterns of all members, in order. */
  Set<String> patterns() {
    Set<String> patterns = new TreeSet<>();
    for (Member member : state.members()) {
      if (!member.pattern().isEmpty()) {
        patterns.add(member.pattern());
      }
    }
    return patterns;
  }

  /** Whether a member subscribes to the topic; it need not exist. */
  boolean contains(String topic) {
    return state.members().stream().anyMatch(member -> names(member).contains(topic));
  }

  /**
   * A hash that changes when a subscribed topic is created, deleted or gets more partitions. 0
   * without topics.
   */
  long topicsHash() {
    TreeSet<String> names = new TreeSet<>();
    Set<List<Object>> seen = new HashSet<>();
    for (Member member : state.members()) {
      if (seen.add(List.of(member.requireMetadata().subscribedTopicNames(), member.pattern()))) {
        names.addAll(names(member));
      }
    }
    return TopicsHash.of(names, topics);
  }

  private List<String> names(Member member) {
    ConsumerGroupRegularExpression resolved =
        member.pattern().isEmpty() ? null : state.patterns().get(member.pattern());
    if (resolved == null) {
      return member.requireMetadata().subscribedTopicNames();
    }
    List<String> names = new ArrayList<>(member.requireMetadata().subscribedTopicNames());
    names.addAll(resolved.topics());
    return names;
  }
}
