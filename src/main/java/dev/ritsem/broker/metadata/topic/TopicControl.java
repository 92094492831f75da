package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.metadata.broker.BrokerControl;
import dev.ritsem.broker.metadata.broker.BrokerPartitionChanges;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.RecordLoss;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.PolicyVerdicts;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.quota.MutationQuotas;
import dev.ritsem.broker.metadata.quota.MutationQuotas.Charge;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterPartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreatePartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import dev.ritsem.broker.metadata.topic.TopicRequest.ElectLeaders;
import dev.ritsem.broker.metadata.topic.TopicRequest.FindTieredTopics;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportDigests;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportLogs;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportOfflineReplicas;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportOnlineReplicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** The controller's decisions about topics and partitions. */
public final class TopicControl implements SubjectControl, BrokerPartitionChanges {
  /** Returns leaderships to preferred replicas. */
  static final String BALANCE_LEADERS = "balance-leaders";

  /** Elects leaders for partitions without one, if configs now allow an unclean election. */
  static final String ELECT_LEADERLESS = "elect-leaderless";

  /** Applies changes of the brokers' min.insync.replicas and ritsem.min.insync.racks. */
  static final String FOLLOW_MIN_ISR = "follow-min-isr";

  private static final Duration FOLLOW_MIN_ISR_INTERVAL = Duration.ofSeconds(5);

  private final ControllerSettings settings;
  private final MutationQuotas mutations;
  private final TopicCreation creation;
  private final TopicDeletion deletion;
  private final DeletedTopicControl deleted;
  private final PartitionCreation partitionCreation;
  private final TopicConfigChanges configChanges;
  private final LeaderElection election;
  private final IsrChanges isrChanges;
  private final Reassignments reassignments;

  /**
   * @param sources of ids, of the time of deletions, and of the choice among equally suitable
   *     brokers
   */
  public TopicControl(
      ControllerSettings settings,
      TopicConfigRules configRules,
      ClockAndRandomness sources,
      MutationQuotas mutations) {
    PartitionPlanner planner = new PartitionPlanner(new ReplicaPlacement(sources.random()));
    this.settings = settings;
    this.mutations = mutations;
    this.creation = new TopicCreation(settings, configRules, planner, sources.ids());
    this.partitionCreation = new PartitionCreation(configRules, planner);
    this.configChanges = new TopicConfigChanges(configRules);
    this.election = new LeaderElection(configRules, settings.elections().imbalancePercentage());
    this.deleted = new DeletedTopicControl(settings, election, sources.clock());
    this.deletion = new TopicDeletion(settings, deleted);
    this.isrChanges = new IsrChanges(election);
    this.reassignments = new Reassignments(election);
  }

  @Override
  public void register(Decisions decisions) {
    decisions.on(
        CreateTopics.class,
        (image, request, policies) ->
            charged(
                mutations.chargeTo(image, request.client()),
                charge ->
                    creation.create(
                        image, request.topics(), request.validateOnly(), policies, charge)));
    decisions.on(
        DeleteTopics.class,
        (image, request) ->
            charged(
                mutations.chargeTo(image, request.client()),
                charge -> deletion.delete(image, request.topics(), request.account(), charge)));
    deleted.register(decisions);
    decisions.on(
        CreatePartitions.class,
        (image, request) ->
            charged(
                mutations.chargeTo(image, request.client()),
                charge ->
                    partitionCreation.create(
                        image, request.topics(), request.validateOnly(), charge)));
    decisions.on(
        FindTieredTopics.class,
        (image, request) ->
            ControllerResult.unchanged(
                request.topics().stream()
                    .filter(id -> TopicImage.isTiered(DeletedTopicsImage.findUnpurged(image, id)))
                    .toList()));
    decisions.on(AlterTopicConfigs.class, this::alterConfigs);
    decisions.on(AlterPartitions.class, this::alterPartitions);
    decisions.on(ReportOfflineReplicas.class, this::reportOfflineReplicas);
    decisions.on(ReportOnlineReplicas.class, this::reportOnlineReplicas);
    decisions.on(ReportLogs.class, this::reportLogs);
    decisions.on(
        ReportDigests.class,
        (image, request) ->
            election.afterComparison(image, request.partition(), request.digests()));
    decisions.on(
        ElectLeaders.class,
        (image, request) -> election.elect(image, request.type(), request.partitions()));
  }

  /** The changes that links make. */
  public MirrorTopics mirrors() {
    return new MirrorTopics(creation, partitionCreation, configChanges, mutations);
  }

  /** Decides on reassignments of clients; the balancer registers it, because it gives way. */
  public ControllerResult<List<PartitionResult>> reassign(
      ClusterImage image, AlterReassignments request) {
    return reassignments.alter(image, request.reassignments(), request.factorMayChange());
  }

  /** The changes that begin or cancel reassignments; impossible ones are left out. */
  public List<MetadataEvent> reassign(ClusterImage image, List<NewReassignment> wanted) {
    return reassignments.alter(image, wanted, /* factorMayChange= */ false).events();
  }

  /** The racks that the partitions of a topic need. */
  public InSyncRacks racks(ClusterImage image, TopicImage topic) {
    return election.racks(image, topic);
  }

  /** The changes after which the first replicas lead, as far as they are in sync. */
  public List<MetadataEvent> electPreferred(ClusterImage image, List<TopicPartition> partitions) {
    return election.elect(image, ElectionType.PREFERRED, partitions).events();
  }

  /** Adds the throttle time to the results. */
  private static ControllerResult<List<TopicResult>> charged(
      Charge charge, Function<Charge, ControllerResult<List<TopicResult>>> decision) {
    ControllerResult<List<TopicResult>> result = decision.apply(charge);
    return charge.throttleMs() == 0
        ? result
        : new ControllerResult<>(
            result.events(),
            result.reply().stream().map(one -> one.throttled(charge.throttleMs())).toList());
  }

  private ControllerResult<List<TopicResult>> alterConfigs(
      ClusterImage image, AlterTopicConfigs request, PolicyVerdicts policies) {
    ControllerResult<List<TopicResult>> altered =
        configChanges.alter(image, request.alterations(), request.validateOnly(), policies);
    if (altered.events().isEmpty()) {
      return altered;
    }
    // The new configs may allow unclean elections, or need another ISR.
    List<MetadataEvent> events = new ArrayList<>(altered.events());
    events.addAll(electLeaderless(image.applyAll(events)));
    events.addAll(followMinIsr(image.applyAll(events)));
    return new ControllerResult<>(events, altered.reply());
  }

  private ControllerResult<List<AlterPartitionResult>> alterPartitions(
      ClusterImage image, AlterPartitions request) {
    BrokerControl.checkEpoch(image, request.leader(), request.brokerEpoch());
    return isrChanges.alter(image, request);
  }

  private ControllerResult<BrokerRegistration> reportOfflineReplicas(
      ClusterImage image, ReportOfflineReplicas request) {
    BrokerRegistration broker =
        BrokerControl.checkEpoch(image, request.broker(), request.brokerEpoch());
    return new ControllerResult<>(
        PartitionChanges.events(election.afterLogFailure(image, broker, request.partitions())),
        broker);
  }

  private ControllerResult<BrokerRegistration> reportOnlineReplicas(
      ClusterImage image, ReportOnlineReplicas request) {
    BrokerRegistration broker =
        BrokerControl.checkEpoch(image, request.broker(), request.brokerEpoch());
    return new ControllerResult<>(
        PartitionChanges.events(election.afterLogReturn(image, broker, request.partitions())),
        broker);
  }

  private ControllerResult<BrokerRegistration> reportLogs(ClusterImage image, ReportLogs request) {
    BrokerRegistration broker =
        BrokerControl.checkEpoch(image, request.broker(), request.brokerEpoch());
    return new ControllerResult<>(
        PartitionChanges.events(election.afterReports(image, request.logs())), broker);
  }

  /** Completes leader changes and reassignments that an earlier controller did not commit. */
  @Override
  public List<MetadataEvent> takeOver(ClusterImage image) {
    return PartitionChanges.events(election.adjustToImage(image, partition -> true));
  }

  @Override
  public List<Periodic> periodic() {
    List<Periodic> periodic = new ArrayList<>();
    if (settings.elections().autoBalance()) {
      periodic.add(
          new Periodic(
              BALANCE_LEADERS,
              settings.elections().balanceInterval(),
              image -> PartitionChanges.events(election.balance(image))));
    }
    periodic.add(
        new Periodic(
            ELECT_LEADERLESS, settings.elections().leaderlessInterval(), this::electLeaderless));
    periodic.add(new Periodic(FOLLOW_MIN_ISR, FOLLOW_MIN_ISR_INTERVAL, this::followMinIsr));
    periodic.add(deleted.purgeExpired());
    return periodic;
  }

  private List<MetadataEvent> followMinIsr(ClusterImage image) {
    return PartitionChanges.events(election.afterChangedMinimum(image));
  }

  private List<MetadataEvent> electLeaderless(ClusterImage image) {
    return PartitionChanges.events(
        election.adjustToImage(image, partition -> partition.leader() == null));
  }

  @Override
  public List<MetadataEvent> afterChangeOf(ClusterImage image, Set<BrokerId> brokers) {
    return PartitionChanges.events(election.afterChangeOf(image, brokers));
  }

  @Override
  public List<MetadataEvent> afterLossOn(ClusterImage image, BrokerId broker, RecordLoss loss) {
    if (loss == RecordLoss.NONE) {
      return afterChangeOf(image, Set.of(broker));
    }
    List<MetadataEvent> events =
        new ArrayList<>(PartitionChanges.events(election.afterLossOn(image, broker, loss)));
    events.addAll(
        PartitionChanges.eventsOfDeleted(election.afterLossInDeleted(image, broker, loss)));
    return events;
  }

  @Override
  public boolean hasLeadershipToHandOver(ClusterImage image, BrokerId broker) {
    return election.hasLeadershipToHandOver(image, broker);
  }
}
