package dev.ritsem.broker.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import dev.ritsem.broker.metadata.controller.ControllerActor.ClientArrived;
import dev.ritsem.broker.metadata.controller.ControllerActor.Command;
import dev.ritsem.broker.metadata.controller.ControllerActor.DropOverdue;
import dev.ritsem.testing.TestActors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ControllerEntranceTest {
  @RegisterExtension final TestActors actors = TestActors.with(ManualTime.config());

  private final ControllerEntrance entrance = new ControllerEntrance();

  private record AnyRequest() implements ControllerRequest<Integer> {}

  @Test
  void requestsTimeOutWhileTheControllerHandlesNoCommands() {
    ManualTime time = ManualTime.get(actors.system());
    TestProbe<Command> stashed = actors.kit().createTestProbe();
    TestProbe<ControllerReply<Integer>> client = actors.kit().createTestProbe();
    ActorRef<Command> stalled =
        actors
            .kit()
            .spawn(
                entrance.droppingOverdue(
                    Behaviors.monitor(Command.class, stashed.getRef(), Behaviors.ignore())));
    entrance.pass(new Ask<>(new AnyRequest(), client.getRef(), "eve", "eve"), stalled);
    stashed.expectMessageClass(ClientArrived.class);

    time.timePasses(Controller.DEFAULT_TIMEOUT);
    stashed.expectMessageClass(DropOverdue.class);
    assertThat(entrance.waiting.isEmpty()).isFalse();
    time.timePasses(Controller.DEFAULT_TIMEOUT);

    assertThat(client.receiveMessage().error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(entrance.waiting.isEmpty()).isTrue();
  }
}
