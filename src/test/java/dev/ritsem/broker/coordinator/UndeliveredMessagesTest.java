package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.TestActors;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class UndeliveredMessagesTest {
  @RegisterExtension final TestActors actors = TestActors.plain();

  @Test
  void aLateRequestIsAnsweredOnceWithSeveralKindsOfCoordinators() {
    ActorRef<Undeliverable> gone = gone();
    UndeliveredMessages.listen(actors.system());
    UndeliveredMessages.listen(actors.system());
    AtomicInteger first = new AtomicInteger();
    AtomicInteger second = new AtomicInteger();

    gone.tell(first::incrementAndGet);
    gone.tell(second::incrementAndGet);

    // Dead letters arrive in order, so the first is processed when the second is.
    Patience.await("the last one is answered", () -> second.get() > 0);
    assertThat(first).hasValue(1);
    assertThat(second).hasValue(1);
  }

  /** The address of a system actor that has stopped. */
  private ActorRef<Undeliverable> gone() {
    ActorRef<Undeliverable> stopped =
        actors.system().systemActorOf(Behaviors.stopped(), "gone", Props.empty());
    actors.probe(Undeliverable.class).expectTerminated(stopped, Duration.ofSeconds(60));
    return stopped;
  }
}
