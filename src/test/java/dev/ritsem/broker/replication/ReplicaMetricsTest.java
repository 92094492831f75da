package dev.ritsem.broker.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metrics.JmxMetrics;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.replication.BrokerTopicMetrics.Event;
import dev.ritsem.testing.ManualClock;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReplicaMetricsTest {
  private static final long INTERVAL_MS = 10_000;
  private static final long LATE_MS = 1_200_000;
  private static final long END = 100;

  private final MBeanServer server = MBeanServerFactory.newMBeanServer();
  private final Metrics metrics = new Metrics();
  private final ManualClock clock = new ManualClock(0);
  private final BrokerTopicMetrics allTopics = BrokerTopicMetrics.ofAllTopics();

  /** Calls of {@link Partition#view}. */
  private final AtomicInteger views = new AtomicInteger();

  private final ImagePublisher images = new ImagePublisher();
  private List<Partition> partitions = List.of(partition("rides"), partition("pings"));

  @BeforeEach
  void observe() {
    metrics.add(
        new ReplicaMetrics(new BrokerId(1), replicas(), images, clock, () -> 0, () -> 0, LATE_MS));
    metrics.observe(new JmxMetrics(server, "1"));
  }

  @Test
  void idlePartitionsCauseNoWork() throws Exception {
    assertThat(beans("kafka.log:type=Log,name=Size,*")).isEqualTo(2);
    views.set(0);
    sample();
    sample();
    assertThat(views).hasValue(0);

    partitions = List.of(partitions.get(0), partitions.get(1), partition("new"));
    sample();
    assertThat(beans("kafka.log:type=Log,name=Size,*")).isEqualTo(3);
    partitions = List.of(partitions.get(0));
    sample();
    assertThat(beans("kafka.log:type=Log,name=Size,*")).isEqualTo(1);
  }

  @Test
  void aTopicHasMetricsFromItsFirstEventOn() throws Exception {
    assertThat(beans("kafka.server:type=BrokerTopicMetrics,topic=*,*")).isZero();

    partitions.get(0).metrics().count(Event.BYTES_IN, 100);
    sample();
    assertThat(beans("kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec,topic=*")).isOne();
    ObjectName rides =
        new ObjectName("kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec,topic=rides");
    assertThat(server.getAttribute(rides, "Count")).isEqualTo(100L);
  }

  /** Others end meanwhile, so readers get on. */
  @Test
  void aTransactionThatHoldsReadersForTooLongIsLate() throws Exception {
    BrokerId self = new BrokerId(1);
    TopicId id = new TopicId(1, 1);
    images.publish(
        ClusterImage.EMPTY.apply(
            new TopicEvent.TopicCreated(
                new TopicImage(
                    "orders",
                    id,
                    List.of(PartitionRegistration.initial(List.of(self), List.of(self))),
                    Map.of()))));
    AtomicLong stable = new AtomicLong(5);
    partitions = List.of(led(new TopicIdPartition(id, "orders", 0), () -> log(stable)));

    assertThat(lateTransactions()).isZero();
    clock.advanceMs(LATE_MS);
    stable.incrementAndGet();
    assertThat(lateTransactions()).isZero();
    clock.advanceMs(LATE_MS + 1);
    assertThat(lateTransactions()).isOne();

    stable.set(END);
    clock.advanceMs(INTERVAL_MS);
    assertThat(lateTransactions()).isZero();
  }

  @Test
  void aPartitionThatLacksRacksIsUnderItsMinimum() throws Exception {
    BrokerId self = new BrokerId(1);
    TopicId id = new TopicId(1, 1);
    List<BrokerId> alone = List.of(self);
    PartitionRegistration lacking =
        new PartitionRegistration(
            alone,
            alone,
            List.of(),
            /* lacksRacks= */ true,
            null,
            List.of(),
            List.of(),
            self,
            0,
            0,
            List.of());
    images.publish(
        ClusterImage.EMPTY.apply(
            new TopicEvent.TopicCreated(new TopicImage("orders", id, List.of(lacking), Map.of()))));
    partitions =
        List.of(led(new TopicIdPartition(id, "orders", 0), () -> log(new AtomicLong(END))));
    sample();

    assertThat(replicaManager("UnderMinIsrPartitionCount")).isOne();
    assertThat(replicaManager("AtMinIsrPartitionCount")).isZero();
  }

  private long replicaManager(String name) throws Exception {
    ObjectName bean = new ObjectName("kafka.server:type=ReplicaManager,name=" + name);
    return ((Number) server.getAttribute(bean, "Value")).longValue();
  }

  /** A view keeps the segments of its moment, also those that are deleted since. */
  @Test
  void noViewOfALogIsKeptBetweenReadings() throws Exception {
    AtomicReference<LogView> log = new AtomicReference<>(log(new AtomicLong(END)));
    partitions = List.of(led(new TopicIdPartition(new TopicId(1, 1), "orders", 0), log::get));
    sample();
    ObjectName end =
        new ObjectName("kafka.log:type=Log,name=LogEndOffset,topic=orders,partition=0");
    assertThat(((Number) server.getAttribute(end, "Value")).longValue()).isEqualTo(END);

    WeakReference<LogView> old = new WeakReference<>(log.getAndSet(log(new AtomicLong(END))));
    System.gc();

    assertThat(old.get() == null).as("the old view is collected").isTrue();
  }

  private double lateTransactions() throws Exception {
    ObjectName bean =
        new ObjectName("kafka.server:type=ReplicaManager,name=PartitionsWithLateTransactionsCount");
    return ((Number) server.getAttribute(bean, "Value")).doubleValue();
  }

  /** A log with {@link #END} records, which readers see up to an offset. */
  private static LogView log(AtomicLong stable) {
    return fake(
        LogView.class,
        method ->
            switch (method) {
              case "lastStableOffset" -> stable.get();
              case "segmentCount" -> 1;
              default -> END;
            });
  }

  private Partition led(TopicIdPartition id, Supplier<LogView> log) {
    return fake(
        Partition.class,
        method ->
            switch (method) {
              case "id" -> id;
              case "metrics" -> allTopics.ofTopic(id.topic());
              case "isIdle" -> false;
              case "view" ->
                  new PartitionView(
                      Role.LEADER, 0, log.get(), LogConfig.defaults(), ErrorCode.NONE, 0);
              default -> throw new UnsupportedOperationException(method);
            });
  }

  private void sample() {
    clock.advanceMs(INTERVAL_MS);
    metrics.sample(clock.nanoTime());
  }

  private int beans(String pattern) throws Exception {
    return server.queryNames(new ObjectName(pattern), null).size();
  }

  private Replicas replicas() {
    return fake(
        Replicas.class,
        method ->
            switch (method) {
              case "all" -> partitions;
              case "metrics" -> allTopics;
              case "repairMetrics" -> new RepairMetrics();
              default -> throw new UnsupportedOperationException(method);
            });
  }

  private Partition partition(String topic) {
    TopicIdPartition id = new TopicIdPartition(new TopicId(1, topic.hashCode()), topic, 0);
    BrokerTopicMetrics counts = allTopics.ofTopic(topic);
    return fake(
        Partition.class,
        method ->
            switch (method) {
              case "id" -> id;
              case "metrics" -> counts;
              case "isIdle", "isSuspect" -> false;
              case "view" -> {
                views.incrementAndGet();
                yield PartitionView.offline(
                    0, LogConfig.defaults(), ErrorCode.REPLICA_NOT_AVAILABLE);
              }
              default -> throw new UnsupportedOperationException(method);
            });
  }

  /** An object whose methods are answered by name. */
  private static <T> T fake(Class<T> type, Function<String, Object> answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> answers.apply(method.getName())));
  }
}
