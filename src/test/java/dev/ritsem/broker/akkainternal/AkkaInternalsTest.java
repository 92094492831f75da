package dev.ritsem.broker.akkainternal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.AbstractActor;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.actor.Props;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import akka.cluster.sharding.ClusterSharding;
import akka.cluster.sharding.ShardRegion;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each use of Akka's private API still has its effect. Akka's own timers never fire here.
 * VoterMajorityTest covers the downing strategy, and RemotingTlsTest the paths of the TLS
 * connections.
 */
@Tag("pre-merge")
class AkkaInternalsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Config WITHOUT_TIMERS =
      ConfigFactory.parseString(
          """
          akka.actor.provider = cluster
          akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
          akka.coordinated-shutdown.run-by-actor-system-terminate = off
          akka.cluster {
            jmx.enabled = off
            periodic-tasks-initial-delay = 1h
            failure-detector.implementation-class = akka.remote.DeadlineFailureDetector
            failure-detector.acceptable-heartbeat-pause = 1s
          }
          """);

  private final ActorSystem first = ActorSystem.create("internals", WITHOUT_TIMERS);
  private final ActorSystem second = ActorSystem.create("internals", WITHOUT_TIMERS);
  private final Cluster cluster = Cluster.get(first);
  private final ClusterInternals internals = new ClusterInternals(first);

  @AfterEach
  void stop() {
    TestKit.shutdownActorSystem(first);
    TestKit.shutdownActorSystem(second);
  }

  @Test
  void ticksFormAClusterAndNoticeALostMember() {
    formCluster();
    Address other = Cluster.get(second).selfAddress();

    internals.monitor(other);
    assertThat(internals.failureDetector(other)).isPresent();
    repeat(internals::markUnreachable, () -> !cluster.state().getUnreachable().isEmpty());

    internals.stopMonitoring(other);
    repeat(internals::markUnreachable, () -> cluster.state().getUnreachable().isEmpty());
  }

  @Test
  void aMemberRespondsToAHeartbeat() {
    formCluster();
    TestKit probe = new TestKit(first);

    internals.sendHeartbeat(Cluster.get(second).selfAddress(), probe.getRef());

    assertThat(ClusterInternals.responder(probe.receiveOne(LIMIT)))
        .contains(Cluster.get(second).selfUniqueAddress());
  }

  @Test
  void aMemberLearnsThatItIsQuarantined() {
    formCluster();
    TestKit events = new TestKit(second);
    second.getEventStream().subscribe(events.getRef(), ThisActorSystemQuarantinedEvent.class);

    internals.sendQuarantined(Cluster.get(second).selfUniqueAddress());

    events.expectMsgClass(LIMIT, ThisActorSystemQuarantinedEvent.class);
  }

  @Test
  void aCoordinatorStops() {
    joinItself();
    ActorRef region = ClusterSharding.get(first).start("entities", Props.empty(), new NoEntities());
    TestKit probe = new TestKit(first);
    await()
        .atMost(LIMIT)
        .until(() -> {
          region.tell(ShardRegion.getCurrentRegionsInstance(), probe.getRef());
          return !probe
              .expectMsgClass(LIMIT, ShardRegion.CurrentRegions.class)
              .getRegions()
              .isEmpty();
        });
    ActorRef coordinator = probe.getLastSender();

    TestKit watcher = new TestKit(first);
    watcher.watch(coordinator);
    ShardingInternals.stopCoordinators(first);
    watcher.expectTerminated(LIMIT, coordinator);
  }

  @Test
  void anActorIsKnownWhileItIsConstructed() {
    TestKit probe = new TestKit(first);

    ActorRef actor =
        first.actorOf(Props.create(Introducing.class, () -> new Introducing(probe.getRef())));

    probe.expectMsg(LIMIT, actor);
  }

  private void joinItself() {
    cluster.join(cluster.selfAddress());
    await().atMost(LIMIT).until(() -> membersUp() == 1);
  }

  private void formCluster() {
    joinItself();
    Cluster.get(second).join(cluster.selfAddress());
    repeat(
        () -> {
          internals.gossipTo(Cluster.get(second).selfAddress());
          internals.runLeaderActions();
        },
        () -> membersUp() == 2);
  }

  private long membersUp() {
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .filter(member -> member.status().equals(MemberStatus.up()))
        .count();
  }

  private static void repeat(Runnable tick, Callable<Boolean> done) {
    await()
        .atMost(LIMIT)
        .until(() -> {
          tick.run();
          return done.call();
        });
  }

  private static final class Introducing extends AbstractActor {
    Introducing(ActorRef to) {
      to.tell(RemotingInternals.actorUnderConstruction(), ActorRef.noSender());
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().build();
    }
  }

  private static final class NoEntities extends ShardRegion.HashCodeMessageExtractor {
    NoEntities() {
      super(1);
    }

    @Override
    public String entityId(Object message) {
      return "unused";
    }
  }
}
