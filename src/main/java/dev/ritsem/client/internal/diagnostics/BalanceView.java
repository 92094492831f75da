package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.wire.calls.BalancePlan.BrokerLoad;
import dev.ritsem.wire.calls.BalancePlan.Obstacle;
import dev.ritsem.wire.calls.BalanceReport;
import dev.ritsem.wire.calls.BalancerStatus.Phase;
import java.util.ArrayList;
import java.util.List;

/**
 * The balancer for pages and scripts.
 *
 * @param moves the first of the planned moves
 * @param moveCount the number of all
 * @param copiedBytes of all
 * @param obstacles why something stays, with the next step
 */
public record BalanceView(
    Phase phase,
    String text,
    List<NodeLoad> nodes,
    List<NextMove> moves,
    int moveCount,
    long copiedBytes,
    List<Obstacle> obstacles) {
  private static final int MOVES_SHOWN = 20;

  /** The load of a node, now and after the plan. */
  public record NodeLoad(
      int node,
      int replicas,
      int leads,
      long bytes,
      long bytesIn,
      long bytesOut,
      int replicasThen,
      long bytesThen) {}

  /**
   * A planned move.
   *
   * @param because the reason
   */
  public record NextMove(String partition, List<Integer> from, List<Integer> to, String because) {}

  public static BalanceView of(BalanceReport report) {
    List<NodeLoad> nodes = new ArrayList<>();
    for (int i = 0; i < report.plan().before().size(); i++) {
      BrokerLoad now = report.plan().before().get(i);
      BrokerLoad then = report.plan().after().get(i);
      nodes.add(
          new NodeLoad(
              now.broker().value(),
              now.replicas(),
              now.leaders(),
              now.bytes(),
              (long) now.bytesIn(),
              (long) now.bytesOut(),
              then.replicas(),
              then.bytes()));
    }
    return new BalanceView(
        report.status().phase(),
        report.status().text(),
        nodes,
        report.plan().moves().stream()
            .limit(MOVES_SHOWN)
            .map(one ->
                new NextMove(
                    one.partition().toString(),
                    ids(one.before()),
                    ids(one.after()),
                    one.cause().text()))
            .toList(),
        report.moves(),
        report.copiedBytes(),
        report.plan().obstacles());
  }

  private static List<Integer> ids(List<BrokerId> brokers) {
    return brokers.stream().map(BrokerId::value).toList();
  }
}
