package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportOfflineReplicas;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.TestLoops;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.TestActors;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class OfflineReplicaReporterTest {
  private static final BrokerId SELF = new BrokerId(1);

  @RegisterExtension
  @Order(1)
  final TestLoops loops = TestLoops.of(1);

  @RegisterExtension
  @Order(2)
  final TestActors actors = TestActors.with(ActorDispatchers.config(1, 2), loops.setup());

  private final CoreController core = CoreController.ofBrokers(2);
  private final AtomicInteger reports = new AtomicInteger();

  @Test
  void reportsUntilTheImageHasTheReplicaOffline() {
    core.create(new NewTopic("topic", 1, 2, Map.of()));
    TopicImage topic = Objects.requireNonNull(TopicsImage.of(image()).find("topic"));
    Set<TopicIdPartition> offline = Set.of(new TopicIdPartition(topic.id(), "topic", 0));
    ActorRef<OfflineReplicaReporter.Command> reporter =
        actors.spawn(
            OfflineReplicaReporter.create(
                refusingOnce(),
                SELF,
                () -> Objects.requireNonNull(BrokersImage.of(image()).find(SELF)).epoch()),
            "reporter",
            Props.empty());

    reporter.tell(new OfflineReplicaReporter.Offline(offline, image()));

    Patience.await(
        "it is reported", () -> partition().isReportedOffline(SELF, BrokersImage.of(image())));
    assertThat(partition().leader()).isEqualTo(new BrokerId(2));
    assertThat(reports.get()).as("the first report was refused").isGreaterThan(1);
    synchronized (core) {
      core.start(1, new Endpoint("PLAINTEXT", "PLAINTEXT", "", 9091));
    }
    assertThat(partition().isReportedOffline(SELF, BrokersImage.of(image()))).isFalse();
    reporter.tell(new OfflineReplicaReporter.Offline(offline, image()));
    Patience.await(
        "it is reported for the new registration too",
        () -> partition().isReportedOffline(SELF, BrokersImage.of(image())));

    reporter.tell(new OfflineReplicaReporter.Offline(Set.of(), image()));
    Patience.await(
        "it is online again", () -> !partition().isReportedOffline(SELF, BrokersImage.of(image())));

    synchronized (core) {
      long epoch = Objects.requireNonNull(BrokersImage.of(image()).find(SELF)).epoch();
      core.ask(new ReportOfflineReplicas(SELF, epoch, List.of(new PartitionRef(topic.id(), 0))))
          .toCompletableFuture()
          .join();
    }
    reporter.tell(new OfflineReplicaReporter.Offline(Set.of(), image()));
    Patience.await(
        "a late report is withdrawn",
        () -> !partition().isReportedOffline(SELF, BrokersImage.of(image())));
  }

  /** The actor's thread changes it. */
  private ClusterImage image() {
    synchronized (core) {
      return core.image();
    }
  }

  private PartitionRegistration partition() {
    return Objects.requireNonNull(TopicsImage.of(image()).find("topic")).partitions().get(0);
  }

  private Controller refusingOnce() {
    return (Controller)
        Proxy.newProxyInstance(
            Controller.class.getClassLoader(),
            new Class<?>[] {Controller.class},
            (proxy, method, arguments) -> {
              if (reports.incrementAndGet() == 1) {
                return CompletableFuture.failedFuture(
                    new WireException(ErrorCode.REQUEST_TIMED_OUT, "on purpose"));
              }
              synchronized (core) {
                return method.invoke(core, arguments);
              }
            });
  }
}
