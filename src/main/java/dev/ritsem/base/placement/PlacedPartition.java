package dev.ritsem.base.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A partition in a {@link Placement}. Its replicas have positions from 0, which is the preferred
 * leader. Each change of them also changes the loads of their brokers.
 */
public final class PlacedPartition {

  /** The position of a broker without a replica. */
  public static final int NONE = -1;

  private static final Resource[] RESOURCES = Resource.values();

  private final int number;
  private final PartitionLoad load;

  /** On different brokers. Only {@link #assign} changes them. */
  private List<PlacedBroker> replicas = List.of();

  /** By position: the index at the broker, so that a move needs no search among 100,000 others. */
  private int[] indexes = {};

  PlacedPartition(int number, PartitionLoad load) {
    this.number = number;
    this.load = load;
  }

  /** Its place in {@link Placement#partitions}. */
  public int number() {
    return number;
  }

  /** The planned replicas; the list stays as it is when they change. */
  public List<PlacedBroker> replicas() {
    return replicas;
  }

  /** The ids of the planned replicas. */
  public List<Integer> ids() {
    return replicas.stream().map(PlacedBroker::id).toList();
  }

  public PlacedBroker replica(int position) {
    return replicas.get(position);
  }

  public int size() {
    return replicas.size();
  }

  /** The place of a broker among the replicas, or {@link #NONE}. */
  public int position(PlacedBroker broker) {
    return replicas.indexOf(broker);
  }

  /** What one replica adds to the load of its broker. */
  public double load(Resource resource, boolean leads) {
    return switch (resource) {
      case DATA -> load.bytes();
      case TRAFFIC_IN -> load.bytesIn();
      case TRAFFIC_OUT -> leads ? load.bytesOut() + load.bytesIn() * (size() - 1) : 0;
      case REPLICAS -> 1;
      case LEADERS -> leads ? 1 : 0;
    };
  }

  /** Whether a broker can take a replica: it is open, has none yet, and has room on its disks. */
  public boolean fits(PlacedBroker broker) {
    return broker.isOpen() && position(broker) == NONE && broker.hasRoomFor(load.bytes());
  }

  /** How many replicas are in the rack of a broker, besides the one at a position. */
  public int rackNeighbours(int position, PlacedBroker broker) {
    int neighbours = 0;
    for (int other = 0; other < size(); other++) {
      if (other != position && replica(other).sharesRackWith(broker)) {
        neighbours++;
      }
    }
    return neighbours;
  }

  /** How many racks the replicas are in. */
  public int racks() {
    return (int) replicas.stream().mapToInt(PlacedBroker::rack).distinct().count();
  }

  /** Whether the replicas stay as evenly spread over racks if one of them moves to a broker. */
  public boolean keepsRacks(int position, PlacedBroker to) {
    return rackNeighbours(position, to) <= rackNeighbours(position, replica(position));
  }

  /** Gives a replica to a broker that has none. */
  public void move(int position, PlacedBroker to) {
    change(next -> next.set(position, to));
  }

  /** Puts a replica first. */
  public void lead(int position) {
    change(next -> next.add(0, next.remove(position)));
  }

  /** Puts a replica last, so that it leads only if no other one can. */
  public void demote(int position) {
    change(next -> next.add(next.remove(position)));
  }

  void add(PlacedBroker broker) {
    change(next -> next.add(broker));
  }

  void remove(PlacedBroker broker) {
    change(next -> next.remove(broker));
  }

  private void change(Consumer<List<PlacedBroker>> change) {
    List<PlacedBroker> next = new ArrayList<>(replicas);
    change.accept(next);
    assign(next);
  }

  void assign(List<PlacedBroker> next) {
    int[] nextIndexes = new int[next.size()];
    for (int position = 0; position < next.size(); position++) {
      PlacedBroker broker = next.get(position);
      nextIndexes[position] =
          replicas.contains(broker) ? indexes[position(broker)] : broker.add(this);
    }
    for (int position = 0; position < size(); position++) {
      if (!next.contains(replica(position))) {
        replica(position).remove(indexes[position]);
      }
    }
    count(-1);
    replicas = List.copyOf(next);
    indexes = nextIndexes;
    count(1);
  }

  void setIndex(PlacedBroker broker, int index) {
    indexes[position(broker)] = index;
  }

  private void count(int times) {
    for (int position = 0; position < size(); position++) {
      for (Resource resource : RESOURCES) {
        replica(position).addLoad(resource, times * load(resource, position == 0));
      }
    }
  }
}
