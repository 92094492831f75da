package dev.ritsem.broker.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import dev.ritsem.broker.metadata.controller.ControllerActor.Command;
import dev.ritsem.broker.metadata.controller.ControllerActor.DropOverdue;
import org.junit.jupiter.api.Test;

class ControllerEntranceTest {
  private final ControllerEntrance entrance = new ControllerEntrance();
  private final TestInbox<ControllerReply<Integer>> client = TestInbox.create();

  private record AnyRequest() implements ControllerRequest<Integer> {}

  @Test
  void requestsTimeOutWhileTheControllerHandlesNoCommands() {
    BehaviorTestKit<Command> stalled =
        BehaviorTestKit.create(entrance.droppingOverdue(Behaviors.ignore()));
    entrance.pass(new Ask<>(new AnyRequest(), client.getRef(), "eve", "eve"), stalled.getRef());

    stalled.run(new DropOverdue());
    assertThat(client.hasMessages()).isFalse();
    stalled.run(new DropOverdue());

    assertThat(client.receiveMessage().error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(entrance.waiting.isEmpty()).isTrue();
  }
}
