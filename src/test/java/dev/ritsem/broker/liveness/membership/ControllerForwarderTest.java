package dev.ritsem.broker.liveness.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.Effect;
import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import dev.ritsem.broker.metadata.controller.ControllerReply;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import org.junit.jupiter.api.Test;

class ControllerForwarderTest {
  private final BehaviorTestKit<ControllerMessage> forwarder =
      BehaviorTestKit.create(ControllerForwarder.create());
  private final TestInbox<ControllerMessage> controller = TestInbox.create();
  private final TestInbox<ControllerReply<Integer>> sender = TestInbox.create();
  private final Ask<Integer> ofClient = new Ask<>(new AnyRequest(), sender.getRef(), "eve", "eve");

  private record AnyRequest() implements ControllerRequest<Integer> {}

  @Test
  void aClientsRequestIsNotKeptLongerThanItsSenderCountsIt() {
    Ask<Integer> ofNode = new Ask<>(new AnyRequest(), sender.getRef());
    forwarder.run(ofNode);
    forwarder.run(ofClient);

    forwarder.run(timeout());
    forwarder.run(new ControllerForwarder.Moved(controller.getRef()));

    assertThat(sender.receiveMessage().error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(controller.getAllReceived()).containsExactly(ofNode);
  }

  @Test
  void aRequestThatWasPassedOnIsLeftToTheController() {
    forwarder.run(ofClient);
    forwarder.run(new ControllerForwarder.Moved(controller.getRef()));

    forwarder.run(timeout());

    assertThat(sender.hasMessages()).isFalse();
    assertThat(controller.getAllReceived()).containsExactly(ofClient);
  }

  private ControllerMessage timeout() {
    Effect.Scheduled<?> scheduled = forwarder.expectEffectClass(Effect.Scheduled.class);
    assertThat(scheduled.duration()).isEqualTo(Controller.DEFAULT_TIMEOUT);
    return (ControllerMessage) scheduled.message();
  }
}
