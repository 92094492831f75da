package dev.ritsem.wire.calls;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import java.util.List;

/**
 * What the balancer wants to change, in this order, and why the rest stays.
 *
 * @param obstacles at most {@link #OBSTACLES_MAX}
 * @param isStuck whether something has to move and cannot, until an operator helps
 * @param before the loads now
 * @param after the loads when all moves are complete
 */
public record BalancePlan(
    List<PlannedMove> moves,
    List<Obstacle> obstacles,
    boolean isStuck,
    List<BrokerLoad> before,
    List<BrokerLoad> after) {
  /** So that a response about a large cluster stays small. */
  public static final int OBSTACLES_MAX = 100;

  public BalancePlan {
    moves = List.copyOf(moves);
    obstacles = List.copyOf(obstacles);
    before = List.copyOf(before);
    after = List.copyOf(after);
  }

  /** The reason of a move. */
  public enum Cause {
    LEAVING("its node is leaving"),
    LOST("its node is lost"),
    RACK("two replicas are in the same rack"),
    DISK("a disk is too full"),
    LEADERSHIP("leadership is uneven"),
    SHARE("a new node gets its share"),
    TOPIC("its topic is spread unevenly"),
    LOAD("load is uneven");

    private final String text;

    Cause(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }

  /**
   * New replicas for a partition, or another order of those that it has.
   *
   * @param bytes that each new replica copies
   */
  public record PlannedMove(
      TopicPartition partition,
      List<BrokerId> before,
      List<BrokerId> after,
      Cause cause,
      long bytes) {
    public PlannedMove {
      before = List.copyOf(before);
      after = List.copyOf(after);
    }

    /** The brokers that copy the partition. */
    public List<BrokerId> targets() {
      return after.stream().filter(broker -> !before.contains(broker)).toList();
    }

    /** The bytes that all new replicas copy. */
    public long copiedBytes() {
      return bytes * targets().size();
    }
  }

  /**
   * Why something stays.
   *
   * @param subject a partition, such as {@code orders-3}, or a node
   * @param remedy what the operator can do
   */
  public record Obstacle(String subject, String reason, String remedy) {}

  /**
   * The load of a broker.
   *
   * @param leaders partitions that it should lead
   * @param bytesIn written per second, also as a follower
   * @param bytesOut read per second by clients and followers
   */
  public record BrokerLoad(
      BrokerId broker, int replicas, int leaders, long bytes, double bytesIn, double bytesOut) {}

  /** The bytes that all moves copy. */
  public long copiedBytes() {
    return moves.stream().mapToLong(PlannedMove::copiedBytes).sum();
  }
}
