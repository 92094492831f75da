package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.modern.TopicsHash;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupRegularExpression;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The subscribed topics of a group's members, by name or by pattern, for one state and one image.
 * Equal subscriptions are looked up once.
 */
final class GroupSubscriptions {
  /** Members with equal subscriptions are equal. A hash would be chosen by the clients. */
  private static final Comparator<Member> BY_SUBSCRIPTION =
      Comparator.comparing(Member::pattern)
          .thenComparing(
              member -> member.requireMetadata().subscribedTopicNames(),
              GroupSubscriptions::compare);

  private final ConsumerGroupState state;
  private final TopicsImage topics;
  private final Map<Member, Set<TopicId>> known = new TreeMap<>(BY_SUBSCRIPTION);
  private final Map<String, Set<TopicId>> matched = new TreeMap<>();

  GroupSubscriptions(ConsumerGroupState state, TopicsImage topics) {
    this.state = state;
    this.topics = topics;
  }

  /** The existing topics that a member subscribes to. */
  Set<TopicId> topicIds(Member member) {
    return known.computeIfAbsent(member, same -> Set.copyOf(idsOf(names(member))));
  }

  /**
   * Whether a topic is among the {@link #topicIds} of a member. A pattern is looked up and kept
   * once, even if its members name different topics besides.
   */
  Predicate<TopicId> subscribedBy(Member member) {
    Set<TopicId> byName = idsOf(member.requireMetadata().subscribedTopicNames());
    Set<TopicId> byPattern =
        matched.computeIfAbsent(member.pattern(), pattern -> idsOf(matches(pattern)));
    return topic -> byName.contains(topic) || byPattern.contains(topic);
  }

  private Set<TopicId> idsOf(List<String> names) {
    Set<TopicId> ids = new HashSet<>();
    for (String name : names) {
      TopicImage topic = topics.find(name);
      if (topic != null) {
        ids.add(topic.id());
      }
    }
    return ids;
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

  /** The topics that members subscribe to; they need not exist. */
  NavigableSet<String> names() {
    NavigableSet<String> names = new TreeSet<>();
    Set<Member> different = new TreeSet<>(BY_SUBSCRIPTION);
    different.addAll(state.members());
    different.forEach(member -> names.addAll(member.requireMetadata().subscribedTopicNames()));
    patterns().forEach(pattern -> names.addAll(matches(pattern)));
    return names;
  }

  /**
   * How many topics match a pattern, summed over the members; 0 if all have the same subscription.
   * A pattern's topics are charged once, but an assignor then lists them for each member.
   */
  long unsharedMatches() {
    if (state.patterns().size() == 0) {
      return 0;
    }
    List<Member> members = state.members();
    boolean areEqual =
        members.stream().allMatch(member -> BY_SUBSCRIPTION.compare(member, members.get(0)) == 0);
    return areEqual
        ? 0
        : members.stream().mapToLong(member -> matches(member.pattern()).size()).sum();
  }

  /**
   * A hash that changes when a subscribed topic is created, deleted or gets more partitions. 0
   * without topics.
   */
  long topicsHash() {
    return TopicsHash.of(names(), topics);
  }

  private static int compare(List<String> some, List<String> others) {
    int order = Integer.compare(some.size(), others.size());
    for (int i = 0; order == 0 && i < some.size(); i++) {
      order = some.get(i).compareTo(others.get(i));
    }
    return order;
  }

  private List<String> names(Member member) {
    List<String> names = new ArrayList<>(member.requireMetadata().subscribedTopicNames());
    names.addAll(matches(member.pattern()));
    return names;
  }

  private List<String> matches(String pattern) {
    ConsumerGroupRegularExpression resolved =
        pattern.isEmpty() ? null : state.patterns().get(pattern);
    return resolved == null ? List.of() : resolved.topics();
  }
}
