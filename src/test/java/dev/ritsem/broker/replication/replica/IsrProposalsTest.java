package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.topic.AlterPartitionResult;
import dev.ritsem.broker.metadata.topic.IsrMember;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterPartitions;
import dev.ritsem.broker.replication.TestLoops;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.hosting.TestController;
import dev.ritsem.testing.TestActors;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class IsrProposalsTest {
  private static final BrokerId SELF = new BrokerId(1);
  private static final TopicId TOPIC = new TopicId(7, 7);

  @RegisterExtension
  @Order(1)
  final TestLoops loops = TestLoops.of(1);

  @RegisterExtension
  @Order(2)
  final TestActors actors = TestActors.with(ActorDispatchers.config(1, 2), loops.setup());

  private record Asked(
      List<IsrProposal> proposals,
      boolean repeats,
      CompletableFuture<List<AlterPartitionResult>> answer) {}

  private final BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
  private TestProbe<LogOwnerCommand> leader;
  private ActorRef<IsrProposals.Command> proposals;

  @BeforeEach
  void start() {
    leader = actors.probe(LogOwnerCommand.class);
    proposals =
        actors.spawn(
            IsrProposals.create(TestController.ofRequests(this::answerLater), SELF, () -> 1L),
            "isr-proposals",
            Props.empty());
  }

  private CompletableFuture<List<AlterPartitionResult>> answerLater(AlterPartitions request) {
    CompletableFuture<List<AlterPartitionResult>> answer = new CompletableFuture<>();
    asked.add(new Asked(request.proposals(), request.repeats(), answer));
    return answer;
  }

  @Test
  void proposalsDuringARequestAreSentTogether() throws Exception {
    propose(proposal(0, 1));
    Asked first = next();
    propose(proposal(1, 1));
    propose(proposal(2, 1));
    assertThat(first.proposals()).containsExactly(proposal(0, 1));
    assertThat(asked).isEmpty();
    first.answer().complete(List.of(result(0, ErrorCode.NONE)));
    assertThat(leader.receiveMessage())
        .isEqualTo(new LogOwnerCommand.IsrAnswered(proposal(0, 1), result(0, ErrorCode.NONE)));
    assertThat(next().proposals()).containsExactly(proposal(1, 1), proposal(2, 1));
  }

  @Test
  void aProposalIsRepeatedUntilTheControllerResponds() throws Exception {
    propose(proposal(0, 1));
    next()
        .answer()
        .completeExceptionally(new WireException(ErrorCode.REQUEST_TIMED_OUT, "on purpose"));
    Asked again = next();
    assertThat(again.proposals()).containsExactly(proposal(0, 1));
    again.answer().complete(List.of(result(0, ErrorCode.NOT_CONTROLLER)));
    Asked third = next();
    third.answer().complete(List.of(result(0, ErrorCode.INVALID_UPDATE_VERSION)));
    assertThat(leader.receiveMessage())
        .isEqualTo(
            new LogOwnerCommand.IsrAnswered(
                proposal(0, 1), result(0, ErrorCode.INVALID_UPDATE_VERSION)));
  }

  @Test
  void aNewControllerGetsTheOpenProposalsAtOnce() throws Exception {
    proposals.tell(new IsrProposals.ControllerKnown(4));
    propose(proposal(0, 1));
    Asked lost = next();
    proposals.tell(new IsrProposals.ControllerKnown(4));
    proposals.tell(new IsrProposals.ControllerKnown(5));
    Asked again = next();
    assertThat(again.proposals()).containsExactly(proposal(0, 1));
    lost.answer()
        .completeExceptionally(new WireException(ErrorCode.REQUEST_TIMED_OUT, "on purpose"));
    propose(proposal(1, 1));
    again.answer().complete(List.of(result(0, ErrorCode.NONE)));
    assertThat(leader.receiveMessage())
        .isEqualTo(new LogOwnerCommand.IsrAnswered(proposal(0, 1), result(0, ErrorCode.NONE)));
    assertThat(next().proposals()).as("only the open one").containsExactly(proposal(1, 1));
    assertThat(asked).isEmpty();
  }

  /** The first request is answered late, and the second one not at all. */
  @Test
  void proposalsAreSentAfterTwoQuickChangesOfTheController() throws Exception {
    propose(proposal(0, 1));
    Asked first = next();
    proposals.tell(new IsrProposals.ControllerKnown(4));
    Asked second = next();
    first.answer().complete(List.of(result(0, ErrorCode.NONE)));
    assertThat(leader.receiveMessage())
        .isEqualTo(new LogOwnerCommand.IsrAnswered(proposal(0, 1), result(0, ErrorCode.NONE)));
    second
        .answer()
        .completeExceptionally(new WireException(ErrorCode.REQUEST_TIMED_OUT, "on purpose"));
    proposals.tell(new IsrProposals.ControllerKnown(5));
    propose(proposal(1, 1));
    assertThat(next().proposals()).containsExactly(proposal(1, 1));
  }

  @Test
  void onlyARequestThatIsSentAgainSaysSo() throws Exception {
    propose(proposal(0, 1));
    assertThat(next().repeats()).isFalse();

    proposals.tell(new IsrProposals.ControllerKnown(4));
    Asked again = next();
    assertThat(again.repeats()).isTrue();
    again.answer().complete(List.of(result(0, ErrorCode.NONE)));
    leader.receiveMessage();

    propose(proposal(1, 1));
    assertThat(next().repeats()).isFalse();
  }

  @Test
  void aLateRefusalDoesNotAnswerAProposalThatWasSentAgain() throws Exception {
    propose(proposal(0, 1));
    Asked first = next();
    proposals.tell(new IsrProposals.ControllerKnown(4));
    Asked second = next();

    first.answer().complete(List.of(result(0, ErrorCode.INELIGIBLE_REPLICA)));
    second.answer().complete(List.of(result(0, ErrorCode.NONE)));

    assertThat(leader.receiveMessage())
        .isEqualTo(new LogOwnerCommand.IsrAnswered(proposal(0, 1), result(0, ErrorCode.NONE)));
  }

  @Test
  void aNewerProposalReplacesThePreviousOne() throws Exception {
    propose(proposal(0, 1));
    Asked first = next();
    propose(proposal(0, 2));
    first.answer().complete(List.of(result(0, ErrorCode.FENCED_LEADER_EPOCH)));
    Asked second = next();
    assertThat(second.proposals()).containsExactly(proposal(0, 2));
    second.answer().complete(List.of(result(0, ErrorCode.NONE)));
    assertThat(leader.receiveMessage())
        .as("nothing of the first")
        .isEqualTo(new LogOwnerCommand.IsrAnswered(proposal(0, 2), result(0, ErrorCode.NONE)));
  }

  @Test
  void aRequestStaysSmallEnoughForAMessageBetweenNodes() throws Exception {
    propose(proposal(0, 1));
    Asked first = next();
    int waiting = IsrProposals.PARTITIONS_PER_REQUEST_MAX + 1;
    for (int partition = 1; partition <= waiting; partition++) {
      propose(proposal(partition, 1));
    }
    first.answer().complete(List.of(result(0, ErrorCode.NONE)));
    assertThat(next().proposals())
        .hasSizeLessThanOrEqualTo(IsrProposals.PARTITIONS_PER_REQUEST_MAX);
  }

  private void propose(IsrProposal proposal) {
    proposals.tell(new IsrProposals.Propose(proposal, leader.ref()::tell));
  }

  private Asked next() throws InterruptedException {
    Asked request = asked.poll(20, TimeUnit.SECONDS);
    if (request == null) {
      throw new AssertionError("the controller was not asked");
    }
    return request;
  }

  private static IsrProposal proposal(int partition, int leaderEpoch) {
    return new IsrProposal(TOPIC, partition, leaderEpoch, 0, List.of(new IsrMember(SELF, 1)));
  }

  private static AlterPartitionResult result(int partition, ErrorCode error) {
    return new AlterPartitionResult(TOPIC, partition, error, null);
  }
}
