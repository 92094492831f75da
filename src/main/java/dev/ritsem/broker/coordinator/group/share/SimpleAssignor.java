package dev.ritsem.broker.coordinator.group.share;

import dev.ritsem.base.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The assignor "simple" of share groups. Each partition has at least one member. With more members
 * than partitions, members share partitions evenly. Members keep their partitions as long as the
 * assignment stays even.
 */
final class SimpleAssignor {
  static final String NAME = "simple";

  private SimpleAssignor() {}

  /** A partition that can be assigned. */
  private record Place(TopicId topic, int partition) {
    static final Comparator<Place> ORDER =
        Comparator.comparing(Place::topic).thenComparingInt(Place::partition);
  }

  /**
   * Assigns partitions.
   *
   * @param subscriptions the topics of each member
   * @param partitions that can be assigned
   * @param before the assignments so far
   */
  static Map<String, Map<TopicId, SortedSet<Integer>>> assign(
      Map<String, Set<TopicId>> subscriptions,
      Map<TopicId, ? extends Collection<Integer>> partitions,
      Map<String, Map<TopicId, SortedSet<Integer>>> before) {
    Map<String, Set<Place>> assigned = new TreeMap<>();
    subscriptions.keySet().forEach(member -> assigned.put(member, new HashSet<>()));
    // Members with equal subscriptions share all their topics evenly, others topic by topic.
    if (Set.copyOf(subscriptions.values()).size() == 1) {
      Set<TopicId> topics = subscriptions.values().iterator().next();
      assign(List.copyOf(assigned.keySet()), places(topics, partitions), before, assigned);
    } else {
      for (TopicId topic : new TreeSet<>(partitions.keySet())) {
        List<String> members =
            assigned.keySet().stream()
                .filter(member -> subscriptions.getOrDefault(member, Set.of()).contains(topic))
                .toList();
        assign(members, places(Set.of(topic), partitions), before, assigned);
      }
    }
    Map<String, Map<TopicId, SortedSet<Integer>>> result = new HashMap<>();
    assigned.forEach((member, places) -> result.put(member, byTopic(places)));
    return result;
  }

  private static List<Place> places(
      Set<TopicId> topics, Map<TopicId, ? extends Collection<Integer>> partitions) {
    List<Place> places = new ArrayList<>();
    for (TopicId topic : new TreeSet<>(topics)) {
      if (partitions.containsKey(topic)) {
        new TreeSet<>(partitions.get(topic))
            .forEach(partition -> places.add(new Place(topic, partition)));
      }
    }
    return places;
  }

  private static void assign(
      List<String> members,
      List<Place> places,
      Map<String, Map<TopicId, SortedSet<Integer>>> before,
      Map<String, Set<Place>> assigned) {
    if (members.isEmpty() || places.isEmpty()) {
      return;
    }
    int sharing = (members.size() + places.size() - 1) / places.size();
    long total = (long) sharing * places.size();
    Map<Place, Integer> readers = new HashMap<>();
    Map<String, Integer> counts = new HashMap<>();
    Map<String, Integer> keptCounts = new HashMap<>();
    members.forEach(member -> keptCounts.put(member, kept(member, places, before).size()));
    // The members with the most partitions keep the larger counts.
    List<String> ordered =
        members.stream()
            .sorted(
                Comparator.comparingInt((String member) -> -keptCounts.getOrDefault(member, 0))
                    .thenComparing(Comparator.naturalOrder()))
            .toList();
    List<Integer> quotas = quotas(members.size(), total);
    for (int i = 0; i < ordered.size(); i++) {
      String member = ordered.get(i);
      int quota = quotas.get(i);
      counts.put(member, quota);
      for (Place place : kept(member, places, before)) {
        if (quota > 0 && readers.getOrDefault(place, 0) < sharing) {
          placesOf(member, assigned).add(place);
          readers.merge(place, 1, Integer::sum);
          quota--;
        }
      }
      counts.put(member, quota);
    }
    NavigableSet<Place> open =
        new TreeSet<>(
            Comparator.comparingInt((Place place) -> readers.getOrDefault(place, 0))
                .thenComparing(Place.ORDER));
    places.stream().filter(place -> readers.getOrDefault(place, 0) < sharing).forEach(open::add);
    for (String member : ordered) {
      for (int missing = counts.getOrDefault(member, 0); missing > 0; missing--) {
        Place fewest = fewestReaders(open, placesOf(member, assigned));
        open.remove(fewest);
        if (readers.merge(fewest, 1, Integer::sum) < sharing) {
          open.add(fewest);
        }
        addOne(member, fewest, places, assigned);
      }
    }
  }

  /** How many partitions each member gets, the larger numbers first. */
  private static List<Integer> quotas(int members, long total) {
    List<Integer> quotas = new ArrayList<>();
    for (int i = 0; i < members; i++) {
      quotas.add((int) (total / members + (i < total % members ? 1 : 0)));
    }
    return quotas;
  }

  private static List<Place> kept(
      String member, List<Place> places, Map<String, Map<TopicId, SortedSet<Integer>>> before) {
    Map<TopicId, SortedSet<Integer>> had = before.getOrDefault(member, Map.of());
    return places.stream()
        .filter(
            place ->
                had.containsKey(place.topic())
                    && had.get(place.topic()).contains(place.partition()))
        .toList();
  }

  /** The first of the partitions that need a reader; if possible, one that the member lacks. */
  private static Place fewestReaders(NavigableSet<Place> open, Set<Place> mine) {
    return open.stream().filter(place -> !mine.contains(place)).findFirst().orElseGet(open::first);
  }

  /**
   * Gives a member another partition. If it has this one already, it changes one with another
   * member.
   */
  private static void addOne(
      String member, Place fewest, List<Place> places, Map<String, Set<Place>> assigned) {
    Set<Place> mine = placesOf(member, assigned);
    if (mine.add(fewest)) {
      return;
    }
    // A partition with all its readers has one that does not read the other partition.
    for (Set<Place> other : assigned.values()) {
      if (!other.contains(fewest)) {
        for (Place place : places) {
          if (other.contains(place) && !mine.contains(place)) {
            other.remove(place);
            other.add(fewest);
            mine.add(place);
            return;
          }
        }
      }
    }
    throw new IllegalStateException("no partition is left for " + member);
  }

  private static Set<Place> placesOf(String member, Map<String, Set<Place>> assigned) {
    return Objects.requireNonNull(assigned.get(member), member);
  }

  private static Map<TopicId, SortedSet<Integer>> byTopic(Set<Place> places) {
    Map<TopicId, SortedSet<Integer>> byTopic = new HashMap<>();
    places.forEach(
        place ->
            byTopic
                .computeIfAbsent(place.topic(), first -> new TreeSet<>())
                .add(place.partition()));
    return byTopic;
  }
}
