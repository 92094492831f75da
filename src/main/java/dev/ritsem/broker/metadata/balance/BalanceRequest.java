package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.wire.calls.BalancerCommand;
import dev.ritsem.wire.calls.BalancerCommand.Command;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;

/** A request to the controller about balancing. The response is the state afterwards. */
public sealed interface BalanceRequest extends ControllerRequest<BalanceImage> {

  /**
   * A command of an operator.
   *
   * @param brokers for {@link Command#FILL} and {@link Command#EMPTY}
   */
  record ControlBalancer(Command command, List<BrokerId> brokers) implements BalanceRequest {
    public static ControlBalancer of(BalancerCommand command) {
      return new ControlBalancer(command.command(), command.brokers());
    }

    public ControlBalancer {
      Objects.requireNonNull(command);
      brokers = List.copyOf(new LinkedHashSet<>(brokers));
    }
  }

  /**
   * The next step of a plan. Moves that have ended are forgotten, and the first replicas of their
   * partitions lead. Nothing begins during a pause. If the state has changed since the decision,
   * for example by a {@link ControlBalancer}, the step has no effect, and the balancer decides
   * anew.
   *
   * @param decidedOn the state from which the step follows
   * @param begun partitions with their new replicas
   * @param cancelled moves that cannot succeed; their old replicas stay
   * @param settled the brokers that are not new
   * @param completed whether the evening out that an operator wanted has ended
   */
  record AdvanceBalance(
      BalanceImage decidedOn,
      List<NewReassignment> begun,
      List<TopicPartition> cancelled,
      List<BrokerId> settled,
      boolean completed)
      implements BalanceRequest {
    public AdvanceBalance {
      begun = List.copyOf(begun);
      cancelled = List.copyOf(cancelled);
      settled = List.copyOf(settled);
    }
  }
}
