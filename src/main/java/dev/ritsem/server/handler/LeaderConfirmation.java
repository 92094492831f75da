package dev.ritsem.server.handler;

import dev.ritsem.calls.RitsemCalls;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.CompletionCause;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.WireException;
import dev.ritsem.replication.role.LeaderClaim;
import dev.ritsem.routing.BrokerClient;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The proof that a leader had no successor, like Raft's ReadIndex. The lease is not enough for
 * that: a broker can still hold it when another one has been elected. Thread-safe.
 */
public final class LeaderConfirmation {
  private final PartitionLookup partitions;
  private final BrokerClient brokers;

  public LeaderConfirmation(PartitionLookup partitions, BrokerClient brokers) {
    this.partitions = partitions;
    this.brokers = brokers;
  }

  /** Asks all witnesses. Fails with NOT_LEADER_OR_FOLLOWER unless each of them confirms. */
  public CompletableFuture<Void> confirm(LeaderClaim claim) {
    RitsemCalls.LeaderQuestion question =
        new RitsemCalls.LeaderQuestion(
            claim.partition().topicId(), claim.partition().partition(), claim.leaderEpoch());
    return CompletableFuture.allOf(
        claim.witnesses().stream()
            .map(witness -> ask(witness, question))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<?> ask(BrokerId witness, RitsemCalls.LeaderQuestion question) {
    return brokers
        .send(witness, ApiKeys.ENVELOPE, RitsemCalls.CONFIRM_LEADER.request(question))
        .thenApply(response -> RitsemCalls.CONFIRM_LEADER.result((EnvelopeResponseData) response))
        .exceptionally(
            failure -> {
              throw new WireException(
                  ErrorCode.NOT_LEADER_OR_FOLLOWER,
                  "Broker %s did not confirm that this broker is still the leader: %s"
                      .formatted(witness, CompletionCause.of(failure).getMessage()));
            })
        .toCompletableFuture();
  }

  /**
   * Answers as a witness.
   *
   * @throws WireException unless the replica here is online in that leader epoch
   */
  public RitsemCalls.Empty answer(RitsemCalls.LeaderQuestion question) {
    var unused =
        partitions
            .byId(question.topicId(), question.partition())
            .view()
            .readableLog(question.leaderEpoch());
    return new RitsemCalls.Empty();
  }
}
