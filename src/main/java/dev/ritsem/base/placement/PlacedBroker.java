package dev.ritsem.base.placement;

import java.util.ArrayList;
import java.util.List;

/** A broker in a {@link Placement}, with the planned replicas and their load. */
public final class PlacedBroker {

  /** The part of a disk that replicas may fill. */
  private static final double DISK_USE_MAX = 0.8;

  private static final int RESOURCES = Resource.values().length;

  private final Placement.Broker broker;
  private final int number;
  private final int rack;

  /** By resource: the sum over {@link #partitions}. {@link PlacedPartition} keeps both. */
  private final double[] loads = new double[RESOURCES];

  private final List<PlacedPartition> partitions = new ArrayList<>();

  /** Bytes of the replicas that it had before any move. */
  private long usedBytes;

  PlacedBroker(Placement.Broker broker, int number, int rack) {
    this.broker = broker;
    this.number = number;
    this.rack = rack;
  }

  public int id() {
    return broker.id();
  }

  /** Its place in {@link Placement#brokers}. */
  public int number() {
    return number;
  }

  /** Whether it may get more replicas and leaderships. */
  public boolean isOpen() {
    return broker.open();
  }

  boolean isActive() {
    return broker.active();
  }

  int rack() {
    return rack;
  }

  boolean sharesRackWith(PlacedBroker other) {
    return rack == other.rack;
  }

  public double load(Resource resource) {
    return loads[resource.index()];
  }

  /** The number of its replicas. */
  public int replicas() {
    return partitions.size();
  }

  /** The number of partitions of which it is the preferred leader. */
  public int leaders() {
    return (int) load(Resource.LEADERS);
  }

  /**
   * The partition of one of its replicas. They are in any order, which changes when one moves away.
   *
   * @param index below {@link #replicas}
   */
  public PlacedPartition partition(int index) {
    return partitions.get(index);
  }

  /** The size of its disks, without what others than replicas use; 0 if not known. */
  public long diskBytes() {
    return broker.freeBytes() < 0 ? 0 : broker.freeBytes() + usedBytes;
  }

  /** Whether its disks stay below their limit with more bytes; true if their size is not known. */
  public boolean hasRoomFor(long bytes) {
    return diskBytes() == 0 || load(Resource.DATA) + bytes <= DISK_USE_MAX * diskBytes();
  }

  void addUsed(long bytes) {
    usedBytes += bytes;
  }

  void addLoad(Resource resource, double load) {
    loads[resource.index()] += load;
  }

  /** Returns the index of the replica. */
  int add(PlacedPartition partition) {
    partitions.add(partition);
    return partitions.size() - 1;
  }

  /** Gives its index to the last replica. */
  void remove(int index) {
    PlacedPartition last = partitions.getLast();
    partitions.set(index, last);
    last.setIndex(this, index);
    partitions.removeLast();
  }
}
