package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.ConfigRules;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.BrokerHeartbeat;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnfenceBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.broker.HeartbeatReply;
import dev.ritsem.broker.metadata.broker.RecordLoss;
import dev.ritsem.broker.metadata.broker.RegisteredLogDir;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.quota.MutationQuotas;
import dev.ritsem.broker.metadata.topic.AlterPartitionResult;
import dev.ritsem.broker.metadata.topic.ComparedDigests;
import dev.ritsem.broker.metadata.topic.ComparedDigests.ReplicaDigest;
import dev.ritsem.broker.metadata.topic.IsrMember;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import dev.ritsem.broker.metadata.topic.LogReport;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.ReplicaAssignment;
import dev.ritsem.broker.metadata.topic.ReportedLog;
import dev.ritsem.broker.metadata.topic.TopicConfigRules;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterPartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.calls.LinkConfigs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A controller core with an image that moves as its decisions are committed. */
public final class ClusterFixture {
  public static final String CLUSTER_ID = "5L6g3nShT-eMCtK--X86sw";

  public final List<MetadataEvent> history = new ArrayList<>();
  public final Set<UUID> alive = new HashSet<>();

  /** The brokers' defaults of topic configs. */
  public final Map<String, String> brokerValues = new HashMap<>();

  public final ControllerCore core;
  public final IdSource ids;
  public ClusterImage image = ClusterImage.EMPTY;

  public ClusterFixture(ControllerSettings settings, long seed) {
    Random random = Seeds.random(seed);
    this.ids = IdSource.from(random);
    this.core =
        MetadataSubjects.control(
            settings,
            configRules(new FewConfigs(brokerValues)),
            registered -> alive.contains(registered.incarnation()),
            new MutationQuotas(Settings.defaults(), SystemClock.INSTANCE),
            new ClockAndRandomness(new ManualClock(1_700_000_000_000L), ids, random));
    commit(core.start(image, CLUSTER_ID, new BrokerId(0)));
  }

  /** With the log's settings of brokers, and any configs of groups. */
  public static ConfigRules configRules(TopicConfigRules topics) {
    return new ConfigRules(topics, new DynamicBrokerSettings(LogSettings.all()), overrides -> {});
  }

  public static ControllerSettings settings() {
    return new ControllerSettings(
        3, 1, true, 86_400_000, 2 << 20, 1_000, ElectionSettings.of(Settings.defaults()));
  }

  /** A cluster of active brokers 0, 1, … without racks. */
  public static ClusterFixture ofBrokers(int count) {
    return ofBrokers(count, settings());
  }

  public static ClusterFixture ofBrokers(int count, ControllerSettings settings) {
    ClusterFixture cluster = new ClusterFixture(settings, 1);
    for (int id = 0; id < count; id++) {
      cluster.start(id, null);
    }
    return cluster;
  }

  public <T> T commit(ControllerResult<T> result) {
    history.addAll(result.events());
    image = image.applyAll(result.events());
    return result.reply();
  }

  /** A decision that needs no request; its reply is how many partitions it changes. */
  public ControllerResult<Integer> due(String periodic) {
    List<MetadataEvent> events = eventsOf(periodic);
    return new ControllerResult<>(
        events,
        events.stream().mapToInt(event -> ((PartitionsChanged) event).changes().size()).sum());
  }

  /** The events of a decision that needs no request. */
  public List<MetadataEvent> eventsOf(String periodic) {
    return core.periodic().stream()
        .filter(one -> one.name().equals(periodic))
        .findFirst()
        .orElseThrow()
        .decision()
        .apply(image);
  }

  public BrokerRegistration register(int id, @Nullable String rack) {
    return register(id, ids.nextUuid(), rack);
  }

  public BrokerRegistration register(int id, UUID incarnation, @Nullable String rack) {
    return commit(
        core.decide(
            image,
            new RegisterBroker(
                new BrokerId(id),
                CLUSTER_ID,
                incarnation,
                List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "b" + id, 9092)),
                rack,
                List.of(
                    new RegisteredLogDir("/a", false, "a" + id),
                    new RegisteredLogDir("/b", false, "b" + id)))));
  }

  /** The decision on a new incarnation of a broker, which may be unknown. */
  public ControllerResult<BrokerRegistration> restarted(int id, RecordLoss loss) {
    return restarted(id, loss, /* hasLogs= */ loss != RecordLoss.ALL);
  }

  public ControllerResult<BrokerRegistration> restarted(int id, RecordLoss loss, boolean hasLogs) {
    BrokerRegistration before = BrokersImage.of(image).find(new BrokerId(id));
    return core.decide(
        image,
        new RegisterBroker(
            new BrokerId(id),
            CLUSTER_ID,
            ids.nextUuid(),
            List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "b" + id, 9092)),
            before == null ? null : before.rack(),
            before == null ? List.of() : directoriesAfter(loss, before.logDirs()),
            before != null && loss == RecordLoss.NONE ? before.epoch() : -1,
            !hasLogs,
            hasLogs));
  }

  private List<RegisteredLogDir> directoriesAfter(RecordLoss loss, List<RegisteredLogDir> before) {
    return switch (loss) {
      case NONE, SOME -> before;
      case DIRECTORY -> before.subList(0, 1);
      case ALL -> List.of(new RegisteredLogDir("/a", false, ids.nextTopicId().toString()));
    };
  }

  public BrokerRegistration start(int id, @Nullable String rack) {
    BrokerRegistration registered = register(id, rack);
    return unfence(registered);
  }

  public BrokerRegistration unfence(BrokerRegistration broker) {
    return commit(core.decide(image, new UnfenceBroker(broker.id(), broker.epoch())));
  }

  public BrokerRegistration fence(int id) {
    BrokerRegistration broker = broker(id);
    return commit(core.decide(image, new FenceBroker(broker.id(), broker.epoch())));
  }

  /** A heartbeat of a broker whose image is up to date. */
  public HeartbeatReply heartbeat(int id, boolean ready, boolean wantsShutdown) {
    return commit(
        core.decide(
            image,
            new BrokerHeartbeat(
                new BrokerId(id), broker(id).epoch(), image.version(), ready, wantsShutdown)));
  }

  /** A broker requests a controlled shutdown. */
  public HeartbeatReply leave(int id) {
    return heartbeat(id, true, true);
  }

  /** A topic of one partition on these brokers, the preferred leader first. */
  public TopicImage assigned(String name, Integer... brokers) {
    create(
        new NewTopic(name, -1, -1, List.of(new ReplicaAssignment(0, List.of(brokers))), Map.of()));
    return topic(name);
  }

  /** The leader of partition 0 proposes its ISR with one more member, which must be possible. */
  public PartitionRegistration joins(String topic, int id) {
    PartitionRegistration partition = topic(topic).partitions().get(0);
    BrokerRegistration leader = broker(Objects.requireNonNull(partition.leader()).value());
    List<IsrMember> isr = new ArrayList<>();
    partition.isr().forEach(member -> isr.add(member(member)));
    isr.add(member(new BrokerId(id)));
    AlterPartitionResult result =
        commit(
                core.decide(
                    image,
                    new AlterPartitions(
                        leader.id(),
                        leader.epoch(),
                        List.of(
                            new IsrProposal(
                                topic(topic).id(),
                                0,
                                partition.leaderEpoch(),
                                partition.partitionEpoch(),
                                isr)))))
            .get(0);
    if (result.error() != ErrorCode.NONE && result.error() != ErrorCode.NEW_LEADER_ELECTED) {
      throw new AssertionError(result.toString());
    }
    return topic(topic).partitions().get(0);
  }

  /** The report of an intact log whose records are all of leader epoch 0. */
  public LogReport log(PartitionRegistration partition, int id, long endOffset) {
    return new LogReport(
        new BrokerId(id),
        broker(id).epoch(),
        partition.leaderEpoch(),
        0,
        0,
        endOffset,
        endOffset == 0 ? List.of() : List.of(new OffsetAndEpoch(0, 0)),
        0,
        0,
        List.of(),
        null,
        false);
  }

  /** The ISR of partition 0 compares its logs and finds them equal. */
  public PartitionRegistration compareIsr(String topic) {
    PartitionRegistration partition = topic(topic).partitions().get(0);
    return compare(
        topic, 0, partition.isr().stream().map(id -> new ReplicaDigest(id, 1, false)).toList());
  }

  public PartitionRegistration compare(String topic, int partition, List<ReplicaDigest> digests) {
    PartitionRegistration now = topic(topic).partitions().get(partition);
    return commit(
        core.decide(
            image,
            new TopicRequest.ReportDigests(
                new PartitionRef(topic(topic).id(), partition),
                new ComparedDigests(
                    now.leaderEpoch(), now.removingReplicas(), new OffsetRange(0, 100), digests))));
  }

  public void report(TopicImage topic, int partition, LogReport report) {
    commit(
        core.decide(
            image,
            new TopicRequest.ReportLogs(
                report.broker(),
                report.brokerEpoch(),
                List.of(new ReportedLog(new PartitionRef(topic.id(), partition), report)))));
  }

  /**
   * Brokers 0, 1, … report their logs of partition 0 with these end offsets; a negative one reports
   * nothing.
   */
  public void reportEnds(String topic, long... endOffsets) {
    for (int id = 0; id < endOffsets.length; id++) {
      if (endOffsets[id] >= 0) {
        report(topic(topic), 0, log(topic(topic).partitions().get(0), id, endOffsets[id]));
      }
    }
  }

  public IsrMember member(BrokerId id) {
    return new IsrMember(id, broker(id.value()).epoch());
  }

  /** Something is committed without anything that follows from it. */
  public void apply(MetadataEvent event) {
    history.add(event);
    image = image.apply(event);
  }

  /** The registration of partition 0 is committed without anything that follows from it. */
  public void change(String topic, PartitionRegistration registration) {
    apply(new PartitionsChanged(List.of(new PartitionChange(topic(topic).id(), 0, registration))));
  }

  public TopicResult create(NewTopic topic) {
    return commit(core.decide(image, new CreateTopics(List.of(topic), false))).get(0);
  }

  public TopicImage created(String name, int partitions, int replicationFactor) {
    create(new NewTopic(name, partitions, replicationFactor, Map.of()));
    return topic(name);
  }

  public BrokerRegistration broker(int id) {
    return Objects.requireNonNull(BrokersImage.of(image).find(new BrokerId(id)));
  }

  public TopicImage topic(String name) {
    return Objects.requireNonNull(TopicsImage.of(image).find(name), name);
  }

  /** A few keys of the many, with their checks. */
  public static final class FewConfigs implements TopicConfigRules {
    private static final Set<String> KEYS =
        Set.of(
            "cleanup.policy",
            "retention.ms",
            "retention.bytes",
            "min.insync.replicas",
            "ritsem.min.insync.racks",
            "ritsem.copied.from",
            "ritsem.mirror.link",
            "ritsem.fenced.by",
            "many.members",
            "unclean.leader.election.enable");

    private final Map<String, String> brokerValues;

    public FewConfigs() {
      this(Map.of());
    }

    FewConfigs(Map<String, String> brokerValues) {
      this.brokerValues = brokerValues;
    }

    @Override
    public void validate(Map<String, String> overrides) {
      overrides.forEach((key, value) -> {
        if (!KEYS.contains(key)) {
          throw new WireException(ErrorCode.INVALID_CONFIG, "Unknown topic config name: " + key);
        }
        boolean valid =
            key.equals("many.members")
                || LinkConfigs.ALL.contains(key)
                || key.equals("unclean.leader.election.enable")
                || (key.equals("cleanup.policy")
                    ? value.matches("(|delete|compact)(,(delete|compact))*")
                    : value.matches("-?\\d+"));
        if (!valid) {
          throw new WireException(
              ErrorCode.INVALID_CONFIG, "Invalid value " + value + " for configuration " + key);
        }
      });
    }

    @Override
    public boolean isList(String key) {
      return key.equals("cleanup.policy") || key.equals("many.members");
    }

    @Override
    public @Nullable String brokerValue(ClusterImage image, String key) {
      return key.equals("cleanup.policy") ? "delete" : brokerValues.get(key);
    }
  }
}
