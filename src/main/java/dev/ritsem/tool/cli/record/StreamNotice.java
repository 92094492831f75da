package dev.ritsem.tool.cli.record;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.topic.TopicReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/**
 * Says on standard error what a stream waits for once it has stood still for a second: clients
 * retry in silence while a partition has no leader or too few replicas.
 */
final class StreamNotice {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** A consumer may need a few seconds to connect and find its offsets. */
  private static final int SILENT_CHECKS_MAX = 5;

  private final ClusterSession session;
  private final String topic;
  private final @Nullable Integer partition;

  /** The last notice, which is not repeated. */
  private final AtomicReference<String> last = new AtomicReference<>("");

  /**
   * A notice for a stream of this session.
   *
   * @param partition the only one that is used; null for all
   */
  StreamNotice(ClusterSession session, String topic, @Nullable Integer partition) {
    this.session = session;
    this.topic = topic;
    this.partition = partition;
  }

  /**
   * Watches a producer until the session is closed.
   *
   * @param waits called once a second: whether a record has waited since the last call
   */
  void ofProducer(BooleanSupplier waits, Duration limit) {
    String subject =
        "the acknowledgement of records, up to %s s (--timeout): ".formatted(limit.toSeconds());
    watch(
        waits,
        found ->
            tell(
                subject
                    + first(found, one -> TopicReport.leader(one).isEmpty())
                        .or(() -> first(found, one -> one.isr().size() < one.replicas().size()))
                        .orElse("the leader does not respond (see 'ritsem health --checks')")));
  }

  /**
   * Watches a consumer until the session is closed.
   *
   * @param waits called once a second: whether no record has come since the last call
   * @param expectsRecords false if there may just be no new records
   */
  void ofConsumer(BooleanSupplier waits, boolean expectsRecords) {
    AtomicInteger silentChecks = new AtomicInteger();
    String unsent =
        "they may be corrupt or in an open transaction (see 'ritsem health %s')".formatted(topic);
    watch(
        () -> {
          boolean isSilent = waits.getAsBoolean();
          return silentChecks.updateAndGet(count -> isSilent ? count + 1 : 0) > 0;
        },
        found ->
            first(found, one -> TopicReport.leader(one).isEmpty())
                .or(() ->
                    expectsRecords && silentChecks.get() >= SILENT_CHECKS_MAX
                        ? Optional.of(unsent)
                        : Optional.empty())
                .ifPresent(cause -> tell("records: " + cause)));
  }

  private void watch(
      BooleanSupplier waits, java.util.function.Consumer<List<TopicPartitionInfo>> examine) {
    Runnable check =
        () -> {
          if (waits.getAsBoolean()) {
            Callbacks.onSuccess(
                session.admin().describeTopics(List.of(topic)).thenApply(this::partitions),
                examine);
          }
        };
    var _ =
        session
            .system()
            .scheduler()
            .scheduleWithFixedDelay(INTERVAL, INTERVAL, check, session.system().executionContext());
  }

  private List<TopicPartitionInfo> partitions(List<TopicDescription> topics) {
    return topics.stream()
        .flatMap(found -> found.partitions().stream())
        .filter(one -> partition == null || partition == one.partition())
        .toList();
  }

  private Optional<String> first(
      List<TopicPartitionInfo> partitions, Predicate<TopicPartitionInfo> affected) {
    return partitions.stream()
        .filter(affected)
        .findFirst()
        .map(one ->
            "%1$s-%2$s %3$s (see 'ritsem health %1$s-%2$s')"
                .formatted(
                    topic,
                    one.partition(),
                    TopicReport.leader(one).isEmpty()
                        ? "has no leader"
                        : "has %s of %s replicas in sync"
                            .formatted(one.isr().size(), one.replicas().size())));
  }

  private void tell(String subject) {
    if (!subject.equals(last.getAndSet(subject))) {
      session.notice("waiting for " + subject);
    }
  }
}
