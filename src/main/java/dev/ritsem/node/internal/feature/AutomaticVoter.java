package dev.ritsem.node.internal.feature;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.metadata.controller.ChangeVoters;
import dev.ritsem.broker.metadata.quorum.VoterChange;
import java.time.Duration;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes this node a voter of the metadata, and tries again until it is one. */
final class AutomaticVoter {
  private static final Logger log = LoggerFactory.getLogger(AutomaticVoter.class);

  /** Nodes that start together join one after the other. */
  private static final Duration PAUSE = Duration.ofSeconds(5);

  private static final UUID ANY_DISK = new UUID(0, 0);

  private final NodeContext node;

  AutomaticVoter(NodeContext node) {
    this.node = node;
  }

  void join() {
    Callbacks.onComplete(
        node.controller().ask(new ChangeVoters(new VoterChange(node.nodeId(), ANY_DISK, true))),
        (status, failure) -> {
          if (failure == null) {
            log.info("This node is now a voter in the metadata quorum");
          } else if (!isVoter(failure)) {
            log.info("Not a voter yet: {}", CompletionCause.of(failure).getMessage());
            node.system()
                .scheduler()
                .scheduleOnce(PAUSE, this::join, node.system().executionContext());
          }
        });
  }

  private static boolean isVoter(Throwable failure) {
    return CompletionCause.of(failure) instanceof WireException refusal
        && refusal.error() == ErrorCode.DUPLICATE_VOTER;
  }
}
