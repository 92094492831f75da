package dev.ritsem.broker.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.ActorContext;
import akka.persistence.testkit.PersistenceTestKitPlugin;
import akka.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.metadata.MetadataSerializer;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import dev.ritsem.broker.metadata.controller.ControllerCore;
import dev.ritsem.broker.metadata.controller.ControllerDeployment;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import dev.ritsem.broker.metadata.controller.ControllerReply;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.testing.Seeds;
import dev.ritsem.testing.TestActors;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ControllerSingletonTest {
  private static final BrokerId NODE = new BrokerId(1);
  private static final Duration WAIT = Duration.ofSeconds(20);

  @RegisterExtension
  final TestActors actors =
      TestActors.with(
          MetadataSerializer.config()
              .withFallback(
                  ConfigFactory.parseString("ritsem.controller-dispatcher.type = Dispatcher"))
              .withFallback(PersistenceTestKitPlugin.config())
              .withFallback(PersistenceTestKitSnapshotPlugin.config())
              .withFallback(
                  ConfigFactory.parseString(BrokerSession.DISPATCHER + ".type = Dispatcher")));

  private final CompletableFuture<Integer> busy = new CompletableFuture<>();
  private final CompletableFuture<Integer> free = new CompletableFuture<>();

  private record Text(String text) implements ControllerRequest<Integer> {}

  @Test
  void requestsWithoutRoomAreRefusedWhileTheControllerIsBusy() throws Exception {
    ActorRef<ControllerMessage> singleton = spawn();
    TestProbe<ControllerReply<Integer>> eve = actors.kit().createTestProbe();
    TestProbe<ControllerReply<Integer>> bob = actors.kit().createTestProbe();
    Text huge = new Text("x".repeat(9_000_000));
    try {
      singleton.tell(new Ask<>(new Text("slow"), actors.system().ignoreRef(), "eve", "eve"));
      busy.get(WAIT.toSeconds(), TimeUnit.SECONDS);
      for (int node = 0; node < 4; node++) {
        singleton.tell(new Ask<>(huge, eve.ref(), "eve", "eve"));
      }
      singleton.tell(new Ask<>(new Text("small"), bob.ref(), "bob", "bob"));

      assertThat(eve.receiveSeveralMessages(3, WAIT))
          .extracting(ControllerReply::error)
          .containsOnly(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    } finally {
      free.complete(1);
    }

    assertThat(eve.receiveMessage(WAIT).value()).isEqualTo(1);
    assertThat(bob.receiveMessage(WAIT).value()).isEqualTo(1);
    singleton.tell(new Ask<>(huge, eve.ref(), "eve", "eve"));
    assertThat(eve.receiveMessage(WAIT).value()).isEqualTo(1);
  }

  private ActorRef<ControllerMessage> spawn() {
    SubjectControl slow =
        decisions ->
            decisions.on(
                Text.class,
                (image, request) -> {
                  busy.complete(1);
                  return ControllerResult.unchanged(free.join());
                });
    ControllerSingleton.Parts parts =
        new ControllerSingleton.Parts(
            new ControllerDeployment(
                ClusterFixture.CLUSTER_ID,
                true,
                NODE,
                PersistenceTestKitPlugin.PluginId(),
                PersistenceTestKitSnapshotPlugin.PluginId()),
            ClusterFixture.settings(),
            List.of(),
            liveness -> new ControllerCore(List.of(slow)),
            SessionNode.TIMINGS,
            VoterPolicy.MANUAL,
            new WithoutMembers(),
            new HeartbeatReceiver(NODE, new ImagePublisher()),
            SystemClock.INSTANCE,
            IdSource.from(Seeds.random(1)));
    return actors.spawn(
        ControllerSingleton.create(parts, UnaryOperator.identity()), "singleton", Props.empty());
  }

  private static final class WithoutMembers implements ClusterMembers {
    @Override
    public long selfUid() {
      return 1;
    }

    @Override
    public void downSelf() {}

    @Override
    public List<Node> all() {
      return List.of();
    }

    @Override
    public void watch(ActorContext<?> owner, Listener listener) {}
  }
}
