package dev.ritsem.wire.calls;

import dev.ritsem.base.BrokerId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;

/**
 * An operator's command to the balancer.
 *
 * @param brokers for {@link Command#FILL} and {@link Command#EMPTY}
 */
public record BalancerCommand(Command command, List<BrokerId> brokers) {
  /** What operators have the balancer do. */
  public enum Command {
    /** Stop at once: replicas that are being copied stay where they were. */
    PAUSE,
    RESUME,
    /** Even out all nodes once; ends a pause. */
    START,
    /** Give some brokers their share, as if they were new. */
    FILL,
    /** Give the replicas of some brokers to others, and them no more, until they have left. */
    EMPTY
  }

  public BalancerCommand {
    Objects.requireNonNull(command);
    brokers = List.copyOf(new LinkedHashSet<>(brokers));
  }
}
