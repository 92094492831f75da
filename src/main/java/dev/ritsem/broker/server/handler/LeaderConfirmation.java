package dev.ritsem.broker.server.handler;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.SingleFlight;
import dev.ritsem.base.concurrent.Trampoline;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.broker.replication.role.LeaderClaim;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The proof that a leader had no successor, like Raft's ReadIndex. The lease is not enough for
 * that: a broker can still hold it when another one has been elected. Thread-safe.
 *
 * <p>All users share the connections to the followers, which take only so many calls. So callers
 * that arrive while the witnesses of their claim are being asked share the next round, and the
 * questions of many partitions wait here for their turn.
 */
public final class LeaderConfirmation {
  /** The answers of a witness that has not taken its role in the claimed epoch yet. */
  private static final Set<ErrorCode> LAGGING =
      EnumSet.of(
          ErrorCode.UNKNOWN_LEADER_EPOCH,
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          ErrorCode.UNKNOWN_TOPIC_ID,
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

  /** Unanswered questions to one witness. Two instances share a connection that takes 1,000. */
  private static final int SENT_MAX = 256;

  private final PartitionLookup partitions;
  private final BrokerClient brokers;
  private final SingleFlight<LeaderClaim, Void> confirming = new SingleFlight<>();
  private final SingleFlight<LeaderClaim, Void> rulingOut = new SingleFlight<>();
  private final Limiter<BrokerId> sent = new Limiter<>();

  /** A question that fails at once admits the next, which must not deepen the stack. */
  private final Executor admissions = new Trampoline();

  public LeaderConfirmation(PartitionLookup partitions, BrokerClient brokers) {
    this.partitions = partitions;
    this.brokers = brokers;
  }

  /** Asks all witnesses. Fails with NOT_LEADER_OR_FOLLOWER unless each of them confirms. */
  public CompletableFuture<Void> confirm(LeaderClaim claim) {
    return confirming
        .runAfresh(claim, () -> askAll(claim, RitsemCalls.CONFIRM_LEADER::result))
        .toCompletableFuture();
  }

  /**
   * Like {@link #confirm}, but a witness need not follow yet. It only has to answer, and know of no
   * newer leader epoch.
   */
  public CompletableFuture<Void> ruleOutSuccessor(LeaderClaim claim) {
    return rulingOut
        .runAfresh(claim, () -> askAll(claim, LeaderConfirmation::checkUnlessLagging))
        .toCompletableFuture();
  }

  private static void checkUnlessLagging(EnvelopeResponseData answer) {
    if (LAGGING.stream().noneMatch(error -> error.code() == answer.errorCode())) {
      var _ = RitsemCalls.CONFIRM_LEADER.result(answer);
    }
  }

  /**
   * @param check throws if an answer is not enough
   */
  private CompletableFuture<Void> askAll(LeaderClaim claim, Consumer<EnvelopeResponseData> check) {
    RitsemCalls.LeaderQuestion question =
        new RitsemCalls.LeaderQuestion(
            claim.partition().topicId(), claim.partition().partition(), claim.leaderEpoch());
    return CompletableFuture.allOf(
        claim.witnesses().stream()
            .map(witness -> ask(witness, question, check))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<?> ask(
      BrokerId witness, RitsemCalls.LeaderQuestion question, Consumer<EnvelopeResponseData> check) {
    return sent.acquireWhenFree(witness, SENT_MAX, admissions)
        .thenCompose(free ->
            brokers.send(witness, ApiKeys.ENVELOPE, RitsemCalls.CONFIRM_LEADER.request(question)))
        .whenComplete((response, failure) -> sent.release(witness, 1))
        .thenAccept(response -> check.accept((EnvelopeResponseData) response))
        .exceptionally(failure -> {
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
    var _ =
        partitions
            .byId(question.topicId(), question.partition())
            .view()
            .readableLog(question.leaderEpoch());
    return new RitsemCalls.Empty();
  }
}
