package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.directory.PartitionDirectory;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.healing.SelfHealing;
import dev.ritsem.broker.replication.replica.ReplicaEntity;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaState.Assignment;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives this broker's replicas the roles of the metadata image: starts, assigns and deletes them.
 * Used on the supervisor's thread only.
 */
final class ReplicaAssigner implements LocalReplicaChanges.Listener {
  private static final Logger logger = LoggerFactory.getLogger(ReplicaAssigner.class);

  /**
   * Deleted replicas are outside of the memory budget. While more are still closing their logs, no
   * new log is begun. When as many have ended, the journal forgets them.
   */
  private static final int DELETED_MAX = 1_000;

  private final ReplicaSupervisor.Parts parts;
  private final ReplicaEntities replicas;
  private final SettlingReplicas settling;
  private final OfflineReplicas offline;
  private final DirectoryChanges directoryChanges;
  private final Reopenings reopenings;
  private final IdleReplicas idle;
  private final SelfHealing healing;
  private final LocalReplicaChanges changes;
  private final TrashedReplicas trash;

  /** One small request changes the configuration of thousands of running replicas. */
  private final WakingReplicas reconfiguring;

  private ClusterImage image = ClusterImage.EMPTY;

  /** Partitions that the metadata do not have here were set aside. */
  private boolean straysSetAside;

  /** The topics of logs that were not set aside, because the metadata may be lost. */
  private Set<TopicId> sparedTopics = Set.of();

  /** Whether an image had the registration of this start, so that no file is newer than it. */
  private boolean isNewerThanFiles;

  /** Replicas that start only then, because files of their name may belong to a newer topic. */
  private final Set<TopicIdPartition> postponed = new HashSet<>();

  /**
   * Whether an image that is newer than the files had topics. A later image without topics then
   * means that they were deleted, not that the metadata are lost.
   */
  private boolean hasSeenTopics;

  /** Whether the journal may have entries of deleted topics. */
  private boolean hasDeletions = true;

  /** How many deleted replicas have stopped since the journal last forgot any. */
  private int endedDeletions;

  /** New replicas that start when fewer are being deleted. */
  private final Set<TopicIdPartition> awaitingDeletions = new LinkedHashSet<>();

  ReplicaAssigner(
      ReplicaSupervisor.Parts parts,
      ReplicaEntities replicas,
      IdleReplicas idle,
      SettlingReplicas settling,
      OfflineReplicas offline,
      DirectoryChanges directoryChanges,
      Reopenings reopenings,
      SelfHealing healing) {
    this.healing = healing;
    this.parts = parts;
    this.replicas = replicas;
    this.idle = idle;
    this.settling = settling;
    this.offline = offline;
    this.directoryChanges = directoryChanges;
    this.reopenings = reopenings;
    this.trash = new TrashedReplicas(parts.self(), parts.placement());
    this.changes =
        new LocalReplicaChanges(parts.self(), parts.settings(), parts.earlyExpirationMs(), this);
    this.reconfiguring =
        new WakingReplicas(
            parts.host().wakingMax(),
            settling,
            replica -> settling.takeTurn(replica, () -> changes.repeat(replica.id())));
  }

  // Images share the parts that have not changed.
  @SuppressWarnings("ReferenceEquality")
  void follow(ClusterImage next) {
    ClusterImage before = image;
    image = next;
    isNewerThanFiles |= isCurrentRegistration();
    hasSeenTopics |= isNewerThanFiles && parts.placement().isOf(image);
    boolean concernsTrash = DeletedTopicsImage.of(before) != DeletedTopicsImage.of(image);
    if (concernsTrash) {
      // First, because a new topic of the same name would take these logs for strays.
      trash.foundOfDeleted(before, image).forEach(this::deleted);
    }
    changes.follow(image);
    if (isNewerThanFiles) {
      postponed.forEach(changes::repeat);
      postponed.clear();
    }
    if (concernsTrash) {
      sortTrash(before);
    }
  }

  private void sortTrash(ClusterImage before) {
    int purged = trash.sort(before, image, straysSetAside && hasSeenTopics);
    hasDeletions |= purged > 0;
    endedDeletions += purged;
  }

  /** Whether all logs have a replica, except those that are known to be strays. */
  boolean hasAllLogs() {
    return isNewerThanFiles || (postponed.isEmpty() && parts.placement().isCoveredBy(image));
  }

  boolean isNewerThanFiles() {
    return isNewerThanFiles;
  }

  boolean hasSetStraysAside() {
    return straysSetAside;
  }

  /** Topics whose logs need their journal entries if the lost metadata are restored. */
  Set<TopicId> sparedTopics() {
    return sparedTopics;
  }

  /** Version of the image whose roles the replicas get; 0 before the first one. */
  long version() {
    return image.version();
  }

  /**
   * Removes replicas that the image no longer assigns to this broker, and sets partitions aside
   * that it does not know. Only with the lease: the images that a node starts with may be old, and
   * a replica may have been moved away and back since.
   */
  void removeStrayReplicasOnce() {
    if (straysSetAside || image.version() == 0 || !parts.lease().held()) {
      return;
    }
    straysSetAside = true;
    if (!parts.placement().isOf(image)) {
      sparedTopics = parts.placement().foundTopics();
    }
    Set<TopicIdPartition> known = new HashSet<>(replicas.ids());
    known.addAll(idle.ids());
    for (TopicIdPartition id : known) {
      TopicImage topic = TopicsImage.of(image).find(id.topicId());
      PartitionRegistration registration = topic == null ? null : topic.partition(id.partition());
      if (registration == null || !registration.hasReplica(parts.self())) {
        deleted(id);
      }
    }
    for (ReplicaDirectory directory : parts.placement().directories()) {
      for (PartitionDirectory stray : parts.placement().strays(directory, image)) {
        if (!replicas.isDeleting(stray.partition())) {
          setAside(directory, stray);
        }
      }
    }
    sortTrash(image);
  }

  /**
   * Whether replicas were deleted since this last returned true, and the image is up to date. Not
   * while a log directory is offline: a log that is still there would miss its journal entries.
   */
  boolean takeDeletions() {
    boolean isDue =
        hasDeletions && straysSetAside && hasSeenTopics && !parts.placement().isAnyOffline();
    if (isDue) {
      hasDeletions = false;
      endedDeletions = 0;
    }
    return isDue;
  }

  /**
   * Whether the journal should forget deleted replicas now. That takes longer with more replicas.
   */
  boolean hasManyDeletions() {
    return endedDeletions >= DELETED_MAX + replicas.size();
  }

  /** A deleted replica has stopped: starts those that have waited for it. */
  void deletionEnded(TopicPartition partition) {
    hasDeletions = true;
    endedDeletions++;
    followAgain(partition);
    if (replicas.deletingCount() <= DELETED_MAX) {
      List<TopicIdPartition> due = List.copyOf(awaitingDeletions);
      awaitingDeletions.clear();
      due.forEach(changes::repeat);
    }
  }

  private static void setAside(ReplicaDirectory directory, PartitionDirectory stray) {
    Callbacks.logFailure(
        directory
            .setAsideLater(stray)
            .exceptionally(fault -> {
              logger.warn("Cannot set the stray partition {} aside", stray.path(), fault);
              return null;
            }));
  }

  @Override
  public void changed(TopicIdPartition id, PartitionRegistration registration, LogConfig config) {
    assign(id, registration, config);
    if (registration.recovery().comparing()
        || registration.recovery().difference() != null
        || registration.awaitsComparison()
        || registration.recovery().reportOf(parts.self()) != null) {
      healing.check(id);
    }
  }

  @Override
  public void reconfigured(
      TopicIdPartition id, PartitionRegistration registration, LogConfig config) {
    ReplicaEntityRef running = replicas.find(id);
    // One whose log is being opened would keep its turn for that long.
    if (running == null || running.partition().isOpening()) {
      changed(id, registration, config);
    } else if (settling.awaitTurn(running.partition())) {
      reconfiguring.add(running.partition());
    }
  }

  /** Must be called after an image, and when a replica has settled, failed or stopped. */
  void reconfigureNext() {
    reconfiguring.startNext();
  }

  @Override
  public void isElsewhere(TopicIdPartition id) {
    if (straysSetAside) {
      deleted(id);
    } else {
      // It stays until removeStrayReplicasOnce, without a role.
      ReplicaHandle needed = idle.standDown(id);
      ReplicaEntityRef replica = needed == null ? replicas.find(id) : replicas.start(needed);
      if (replica != null && !isClosing(id.topicPartition())) {
        stayOut(replica);
      }
    }
  }

  /**
   * Whether a log is being closed, to be opened again or not. Its replica, and a newer topic's of
   * the same name, get their roles afterwards: see {@link #reopen}, {@link #reopenAfterFault} and
   * {@link #followAgain}.
   */
  private boolean isClosing(TopicPartition partition) {
    return directoryChanges.contains(partition)
        || idle.isClosing(partition)
        || reopenings.isClosing(partition);
  }

  private void stayOut(ReplicaEntityRef replica) {
    settling.begin(replica.partition());
    // While it was idle it may have led in an epoch that its journal lacks.
    replica.partition().assignedToLead(LeaderEpoch.NONE);
    replica.tell(new ReplicaEntity.StayOut());
  }

  private void assign(TopicIdPartition id, PartitionRegistration registration, LogConfig config) {
    // One that has failed is started by Reopenings.
    if (offline.contains(id)
        || replicas.isDeleting(id.topicPartition())
        || isClosing(id.topicPartition())) {
      return;
    }
    ReplicaEntityRef running = replicas.find(id);
    if (running == null && !isNewerThanFiles && parts.placement().mayHoldOtherTopic(id)) {
      postponed.add(id);
      return;
    }
    // A replica that only starts has no role to end. Journaling that for all replicas would delay
    // the start of a cluster.
    if (running == null && staysIdle(id, registration, config)) {
      return;
    }
    if (running != null && settling.holdsBack(running.partition())) {
      return;
    }
    if (running == null && mustAwaitDeletions(id)) {
      awaitingDeletions.add(id);
      return;
    }
    boolean hasNoRole = registration.leader() == null && running == null;
    ReplicaEntityRef replica = running == null ? start(id, registration, config) : running;
    if (hasNoRole || (registration.isLedBy(parts.self()) && !isCurrentRegistration())) {
      stayOut(replica);
      return;
    }
    settling.begin(replica.partition());
    if (registration.isLedBy(parts.self())) {
      replica.partition().assignedToLead(new LeaderEpoch(registration.leaderEpoch()));
    }
    replica.tell(new ReplicaEntity.Assign(Assignment.of(registration), config));
  }

  private boolean mustAwaitDeletions(TopicIdPartition id) {
    return replicas.deletingCount() > DELETED_MAX
        && !SystemTopics.isManagedByBrokers(id.topic())
        && !parts.placement().place(id).holds(id);
  }

  /** Whether the replica needs no actor yet: see {@link IdleReplicas}. */
  private boolean staysIdle(
      TopicIdPartition id, PartitionRegistration registration, LogConfig config) {
    if (!idle.contains(id)) {
      ClosedLog log = idle.logOf(id, config);
      // Only the journal can tell whether files were lost while they were in the trash.
      if (log == null || (log.isUnwritten() && registration.recovery().deletion() != null)) {
        return false;
      }
      idle.add(newHandle(id, config), log);
    }
    boolean isOutdated = registration.isLedBy(parts.self()) && !isCurrentRegistration();
    return idle.follow(id, isOutdated ? null : Assignment.of(registration), config);
  }

  private ReplicaHandle newHandle(TopicIdPartition id, LogConfig config) {
    return new ReplicaHandle(
        id,
        config,
        parts.placement().place(id),
        parts.lease(),
        parts.registry().metricsOf(id),
        parts.memory(),
        healing.comparer(),
        parts.extensions().stream().filter(one -> one.appliesTo(config)).findFirst().orElse(null));
  }

  /**
   * Whether the image has the registration that this broker made since it started. An older image
   * may name it as leader although the ISR has changed, and its log may have lost records.
   */
  private boolean isCurrentRegistration() {
    BrokerRegistration registration = BrokersImage.of(image).find(parts.self());
    return registration != null && registration.epoch() == parts.brokerEpoch().getAsLong();
  }

  private ReplicaEntityRef start(
      TopicIdPartition id, PartitionRegistration registration, LogConfig config) {
    ReplicaDirectory home = parts.placement().place(id);
    noteOnlyCopy(id, registration, home);
    if (registration.isArriving(parts.self())) {
      home.arrives(id);
    }
    ReplicaHandle fromIdle = idle.take(id);
    return replicas.start(fromIdle == null ? newHandle(id, config) : fromIdle);
  }

  private void noteOnlyCopy(
      TopicIdPartition id, PartitionRegistration registration, ReplicaDirectory home) {
    if (registration.isr().equals(List.of(parts.self()))) {
      // The journal lies in the first directory.
      boolean isJournalNew = parts.placement().directories().get(0).wasAdded();
      home.hasOnlyCopy(id, isJournalNew && registration.leaderEpoch() > 0);
    }
  }

  /** Starts an idle replica; nothing happens if it has started or was deleted. */
  void startIdle(ReplicaHandle replica) {
    if (idle.contains(replica.id())) {
      changes.repeat(replica.id());
    }
  }

  @Override
  public void deleted(TopicIdPartition id) {
    if (isClosing(id.topicPartition())) {
      return;
    }
    hasDeletions = true;
    if (awaitingDeletions.remove(id) && !idle.contains(id)) {
      parts.placement().forget(id);
    }
    offline.remove(id);
    if (DeletedTopicsImage.of(image).contains(id.topicId())) {
      moveToTrash(id);
      return;
    }
    // As Kafka: only a replica that was moved away leads clients to the new leader.
    ErrorCode reason =
        TopicsImage.of(image).find(id.topicId()) == null
            ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
            : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    ReplicaHandle fromIdle = idle.take(id);
    if (fromIdle != null && fromIdle.isUnwritten()) {
      parts.registry().remove(fromIdle);
      fromIdle.goOffline(reason);
      parts.placement().forget(id);
      return;
    }
    if (fromIdle != null) {
      replicas.start(fromIdle);
    }
    ReplicaEntityRef replica = replicas.delete(id, reason);
    if (replica != null) {
      settling.remove(replica.partition());
      parts.placement().forget(id);
    }
  }

  /** Closes a replica whose topic can be undeleted. Its journal entries stay as they are. */
  private void moveToTrash(TopicIdPartition id) {
    ReplicaHandle last = parts.registry().find(id.topicId(), id.partition());
    ReplicaHandle fromIdle = idle.take(id);
    ReplicaEntityRef running = replicas.close(id, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    if (fromIdle != null) {
      fromIdle.goOffline(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    if (running != null) {
      settling.remove(running.partition());
      ((ReplicaDirectory) running.partition().home()).trash().expect(id);
    } else if (!replicas.isDeleting(id.topicPartition())) {
      trash.add(id, last);
    }
    parts.placement().forget(id);
  }

  /** Gives a replica its newest role, or deletes it if its topic is gone. */
  void followAgain(TopicIdPartition id) {
    changes.repeat(id);
  }

  /** Starts the replica that waited until that of a deleted topic of the same name was gone. */
  void followAgain(TopicPartition partition) {
    TopicImage topic = TopicsImage.of(image).find(partition.topic());
    if (topic != null && topic.partition(partition.partition()) != null) {
      changes.repeat(new TopicIdPartition(topic.id(), topic.name(), partition.partition()));
    }
  }

  /** Opens a failed replica again, unless its topic was deleted. */
  void reopenAfterFault(ReplicaHandle failed) {
    if (failed.home() instanceof ReplicaDirectory directory) {
      directory.recoverNext(failed);
      PartitionRegistration registration =
          SelfHealing.Parts.registration(image, failed.id(), parts.self());
      if (registration != null) {
        noteOnlyCopy(failed.id(), registration, directory);
      }
    }
    replicas.start(failed.movedTo(failed.home()));
    changes.repeat(failed.id());
  }

  /** Opens a replica again after a change of its directory, unless its topic was deleted. */
  void reopen(ReplicaHandle moved) {
    TopicIdPartition id = moved.id();
    replicas.start(moved);
    if (TopicsImage.of(image).find(id.topicId()) == null) {
      deleted(id);
    }
    followAgain(id.topicPartition());
  }
}
