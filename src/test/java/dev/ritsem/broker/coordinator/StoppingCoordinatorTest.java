package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.dispatch.Envelope;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.NodeMessageQueue;
import akka.dispatch.ProducesMessageQueue;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.coordinator.Counters.Action;
import dev.ritsem.broker.coordinator.Counters.Counter;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.TestActors;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import scala.Option;

/**
 * Tests of messages that are sent while their coordinator stops. If a sender is descheduled just
 * before it enqueues a message, Akka may drain the mailbox first and never reports a dead letter.
 */
class StoppingCoordinatorTest {
  @RegisterExtension
  final TestActors actors =
      TestActors.with(
          ConfigFactory.parseMap(
              Map.of(
                  "akka.actor.typed.default-mailbox.mailbox-type",
                  StoppingMailbox.class.getName())));

  private final CoordinatorFixture broker = new CoordinatorFixture(actors.system());

  @BeforeEach
  void load() {
    broker.createTopic();
    broker.lead(0, 1);
    Patience.await(
        "the partition is loaded",
        () -> broker.runtime.collect(Counter::entityId).toCompletableFuture().get().isEmpty());
  }

  @Test
  void aRequestInADrainedMailboxIsRejected() {
    assertThat(broker.tell(CoordinatorFixture.entityOf(0), Action.READ, 0).await())
        .isEqualTo("NOT_COORDINATOR");
  }

  @Test
  void aTransactionEndInADrainedMailboxIsRejected() {
    TransactionEnd end = new TransactionEnd(7, (short) 0, 1, true, (short) 0);

    assertThat(broker.runtime.endTransaction(0, end))
        .succeedsWithin(60, TimeUnit.SECONDS)
        .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /** A mailbox that stops its coordinator before it enqueues a request. Akka instantiates it. */
  public static final class StoppingMailbox
      implements MailboxType, ProducesMessageQueue<NodeMessageQueue> {
    public StoppingMailbox(ActorSystem.Settings settings, Config config) {}

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
      return new StoppingQueue();
    }
  }

  private static final class StoppingQueue implements MessageQueue {
    private final MessageQueue queue = new NodeMessageQueue();

    private volatile boolean drained;

    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      if (envelope.message() instanceof PartitionCoordinator.Request
          || envelope.message() instanceof PartitionCoordinator.EndTransaction) {
        receiver.tell(new PartitionCoordinator.Stop(false), ActorRef.noSender());
        Patience.await("the mailbox is drained", () -> drained);
      }
      queue.enqueue(receiver, envelope);
    }

    @Override
    public Envelope dequeue() {
      return queue.dequeue();
    }

    @Override
    public int numberOfMessages() {
      return queue.numberOfMessages();
    }

    @Override
    public boolean hasMessages() {
      return queue.hasMessages();
    }

    @Override
    public void cleanUp(ActorRef owner, MessageQueue deadLetters) {
      queue.cleanUp(owner, deadLetters);
      drained = true;
    }
  }
}
