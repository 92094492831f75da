package dev.ritsem.broker.coordinator.group.share;

import dev.ritsem.base.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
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

  private static final Comparator<Place> FEWEST_READERS_FIRST =
      Comparator.<Place>comparingInt(place -> place.readers)
          .thenComparingInt(place -> place.number);

  /** The partitions that are shared evenly, in order. */
  private final List<Place> places = new ArrayList<>();

  private final List<Reader> readers = new ArrayList<>();

  /** A partition that can be assigned. */
  private static final class Place {
    final TopicId topic;
    final int partition;
    final int number;
    int readers;

    Place(TopicId topic, int partition, int number) {
      this.topic = topic;
      this.partition = partition;
      this.number = number;
    }
  }

  /** A member with its assignments so far and from now on. */
  private record Subscriber(
      Map<TopicId, SortedSet<Integer>> before, Map<TopicId, SortedSet<Integer>> assigned) {}

  /** A member's part of the places. */
  private static final class Reader {
    final Subscriber member;
    final List<Place> had = new ArrayList<>();
    final List<Place> has = new ArrayList<>();
    long quota;

    Reader(Subscriber member) {
      this.member = member;
    }

    /** Places have several readers only if no member gets more than two. */
    boolean reads(Place place) {
      return place.readers > 0 && has.contains(place);
    }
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
    Map<String, Map<TopicId, SortedSet<Integer>>> result = new HashMap<>();
    List<Subscriber> members = new ArrayList<>();
    Map<TopicId, List<Subscriber>> byTopic = new HashMap<>();
    boolean areEqual = areEqual(subscriptions.values());
    for (Map.Entry<String, Set<TopicId>> one : new TreeMap<>(subscriptions).entrySet()) {
      Subscriber member =
          new Subscriber(before.getOrDefault(one.getKey(), Map.of()), new HashMap<>());
      result.put(one.getKey(), member.assigned());
      members.add(member);
      for (TopicId topic : areEqual ? Set.<TopicId>of() : one.getValue()) {
        byTopic.computeIfAbsent(topic, first -> new ArrayList<>()).add(member);
      }
    }
    // Members with equal subscriptions share all their topics evenly, others topic by topic.
    if (areEqual && !members.isEmpty()) {
      new SimpleAssignor(members, subscriptions.values().iterator().next(), partitions).share();
    }
    byTopic.forEach((topic, its) -> new SimpleAssignor(its, Set.of(topic), partitions).share());
    return result;
  }

  static boolean areEqual(Collection<Set<TopicId>> subscriptions) {
    Set<TopicId> first = subscriptions.stream().findFirst().orElse(Set.of());
    return subscriptions.stream().allMatch(first::equals);
  }

  private SimpleAssignor(
      List<Subscriber> members,
      Set<TopicId> topics,
      Map<TopicId, ? extends Collection<Integer>> partitions) {
    members.forEach(member -> readers.add(new Reader(member)));
    for (TopicId topic : new TreeSet<>(topics)) {
      Collection<Integer> numbers = partitions.get(topic);
      if (numbers != null) {
        addPlaces(topic, numbers);
      }
    }
  }

  private void addPlaces(TopicId topic, Collection<Integer> partitions) {
    SortedMap<Integer, Place> added = new TreeMap<>();
    for (int partition : new TreeSet<>(partitions)) {
      Place place = new Place(topic, partition, places.size());
      places.add(place);
      added.put(partition, place);
    }
    for (Reader reader : readers) {
      for (int had : reader.member.before().getOrDefault(topic, Collections.emptySortedSet())) {
        Place place = added.get(had);
        if (place != null) {
          reader.had.add(place);
        }
      }
    }
  }

  private void share() {
    if (places.isEmpty()) {
      return;
    }
    int sharing = (readers.size() + places.size() - 1) / places.size();
    long total = (long) sharing * places.size();
    // The members with the most partitions keep the larger counts.
    List<Reader> ordered = new ArrayList<>(readers);
    ordered.sort(Comparator.comparingInt(reader -> -reader.had.size()));
    for (int i = 0; i < ordered.size(); i++) {
      Reader reader = ordered.get(i);
      reader.quota = total / readers.size() + (i < total % readers.size() ? 1 : 0);
      for (Place place : reader.had) {
        if (reader.has.size() < reader.quota && place.readers < sharing) {
          reader.has.add(place);
          place.readers++;
        }
      }
    }
    fill(ordered, sharing);
    for (Reader reader : readers) {
      Map<TopicId, SortedSet<Integer>> assigned = reader.member.assigned();
      for (Place place : reader.has) {
        assigned.computeIfAbsent(place.topic, first -> new TreeSet<>()).add(place.partition);
      }
    }
  }

  /** Gives each member what it lacks, until each place has so many readers. */
  private void fill(List<Reader> ordered, int sharing) {
    NavigableSet<Place> open = new TreeSet<>(FEWEST_READERS_FIRST);
    places.stream().filter(place -> place.readers < sharing).forEach(open::add);
    for (Reader reader : ordered) {
      while (reader.has.size() < reader.quota) {
        Place fewest = fewestReaders(open, reader);
        open.remove(fewest);
        reader.has.add(reader.reads(fewest) ? exchange(fewest, reader) : fewest);
        if (++fewest.readers < sharing) {
          open.add(fewest);
        }
      }
    }
  }

  /** The first of the partitions that need a reader; if possible, one that the member lacks. */
  private static Place fewestReaders(NavigableSet<Place> open, Reader reader) {
    for (Place place : open) {
      if (!reader.reads(place)) {
        return place;
      }
    }
    return open.first();
  }

  /** Gives a partition that the member has already to another one, and returns one of that. */
  private Place exchange(Place twice, Reader reader) {
    // A partition with all its readers has one that does not read the other partition.
    for (Reader other : readers) {
      if (!other.reads(twice)) {
        other.has.sort(Comparator.comparingInt(place -> place.number));
        for (int i = 0; i < other.has.size(); i++) {
          if (!reader.reads(other.has.get(i))) {
            return other.has.set(i, twice);
          }
        }
      }
    }
    throw new IllegalStateException("no partition is left for a member");
  }
}
