package dev.ritsem.wire.calls;

import dev.ritsem.wire.calls.BalancePlan.Obstacle;
import java.util.List;

/**
 * What the balancer does and would do.
 *
 * @param moves the number of planned moves; the plan has the first ones only
 * @param copiedBytes of all planned moves
 */
public record BalanceReport(BalancerStatus status, BalancePlan plan, int moves, long copiedBytes) {

  private static final int MOVES_MAX = 1_000;

  /**
   * A report without a plan.
   *
   * @param hot the hot partitions, in place of the plan's obstacles
   */
  public static BalanceReport of(BalancerStatus status, List<Obstacle> hot) {
    boolean isStuck = status.phase() == BalancerStatus.Phase.STUCK;
    return of(status, new BalancePlan(List.of(), hot, isStuck, List.of(), List.of()));
  }

  /** The report about a plan; leaves out what would make the response large. */
  public static BalanceReport of(BalancerStatus status, BalancePlan plan) {
    BalancePlan shown =
        new BalancePlan(
            plan.moves().subList(0, Math.min(plan.moves().size(), MOVES_MAX)),
            plan.obstacles(),
            plan.isStuck(),
            plan.before(),
            plan.after());
    return new BalanceReport(status, shown, plan.moves().size(), plan.copiedBytes());
  }
}
