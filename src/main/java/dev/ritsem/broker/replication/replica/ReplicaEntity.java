package dev.ritsem.broker.replication.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.EventAdapter;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.RecoveryFailed;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.RetentionCriteria;
import akka.persistence.typed.javadsl.SignalHandler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.journal.LocalJournal;
import dev.ritsem.broker.replication.journal.LocalJournalSetup;
import dev.ritsem.broker.replication.journal.LocalSnapshots;
import dev.ritsem.broker.replication.replica.ReplicaState.Assignment;
import dev.ritsem.broker.replication.replica.ReplicaState.Follower;
import dev.ritsem.broker.replication.replica.ReplicaState.Leader;
import dev.ritsem.broker.replication.role.LeaderRole;
import dev.ritsem.broker.supervision.Supervised;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The persistent actor of one replica. Journals its roles and the {@linkplain LogManifest manifest}
 * of its log, and supervises {@link LogOwner}, the owner of its log. They are two actors so that a
 * write to the journal delays no append.
 *
 * <p>On start it replays the journal, opens the log with that state, and then takes the role of the
 * metadata image. It does not continue in the journaled role, because the controller may have
 * assigned another one meanwhile.
 */
public final class ReplicaEntity
    extends EventSourcedBehavior<ReplicaEntity.Command, ReplicaEvent, ReplicaState> {
  /** Part of the configuration: which journal and snapshot store keep the decisions. */
  static final String JOURNAL = "ritsem.journal";

  static final String SNAPSHOTS = "ritsem.snapshots";

  private static final String EVENTS_PER_SNAPSHOT = SNAPSHOTS + ".events-per-snapshot";
  private static final int SNAPSHOTS_KEPT = 1;
  private static final Pattern PERSISTENCE_ID = Pattern.compile("([\\w-]{22}):\\d+@\\d+");

  public sealed interface Command {}

  /** From the supervisor, last: it sends nothing more, so the host can stop the actor. */
  public record Passivate() implements Command {}

  /** From the host: after {@link Passivate}, or because the node leaves the cluster. */
  public record Stop() implements Command {}

  /** From the supervisor: the registration and configuration in the newest image. */
  public record Assign(Assignment assignment, LogConfig config) implements Command {}

  /**
   * From the supervisor: open the log, but take and keep no role, and journal nothing. The
   * registration is older than the broker's start or gone, or there is no leader and the replica
   * had no role since the start.
   */
  public record StayOut() implements Command {}

  /** From the supervisor: the replica was not used for long. */
  public record BecomeIdle() implements Command {}

  /** From the supervisor: the log directory has failed. */
  public record GoOffline(String reason) implements Command {}

  /** From the supervisor: flush, close, stop. */
  public record Close(ErrorCode reason, ActorRef<LogOwner.Closed> replyTo) implements Command {}

  /** From the supervisor: the topic was deleted, or this replica was moved away. */
  public record Delete(ErrorCode reason) implements Command {}

  /**
   * From the log's owner, once for each assigned role: it has taken the role or has failed.
   *
   * @param skipped the next role came first, and will be taken instead
   */
  record RoleSettled(boolean skipped) implements Command {}

  /** From the log's owner: it is offline until it is opened again. */
  record LogFailed(String what, @Nullable Throwable fault) implements Command {}

  /**
   * From the log's owner: journal this manifest.
   *
   * @param suspect whether the log is suspect
   * @param then what the owner waits for
   */
  record LogChanged(LogManifest manifest, boolean suspect, AfterJournal then) implements Command {}

  /** What follows when a manifest is journaled, beside {@link LogOwnerCommand.Journaled}. */
  enum AfterJournal {
    NOTHING,
    CONFIRM_TRUNCATION,
    REOPEN
  }

  private record OwnerStopped() implements Command {}

  /**
   * The parts of one replica.
   *
   * @param node the parts that all replicas of the node share
   * @param passivate asks the host to stop an actor
   */
  public record Parts(
      ReplicaHandle partition,
      Node node,
      DispatcherSelector loop,
      Consumer<ActorRef<Command>> passivate) {}

  /**
   * What all replicas of a node share.
   *
   * @param fetchBytesMax how much a follower fetches at once
   */
  public record Node(
      LeaderRole.Node leading,
      IsrWatch isrWatch,
      PeerLinks links,
      int fetchBytesMax,
      Executor blockingIo,
      ReplicaListener listener) {
    BrokerId self() {
      return leading.self();
    }
  }

  private final ActorContext<Command> context;
  private final Parts parts;
  private final ReplicaHandle partition;
  private final ReplicaCore core;
  private final ActorRef<LogOwnerCommand> owner;
  private LogConfig config;

  private boolean ownerFailed;
  private boolean suspect;
  private boolean hasEnded;

  /** A later replica of the partition on this broker has the same journal, and must begin empty. */
  private boolean deleted;

  private ReplicaEntity(ActorContext<Command> context, Parts parts) {
    super(persistenceId(parts));
    this.context = context;
    this.parts = parts;
    this.partition = parts.partition();
    this.core = new ReplicaCore(parts.node().self());
    this.config = partition.status().config();
    LogOwner.Parts ownerParts =
        new LogOwner.Parts(
            partition,
            parts.node().leading(),
            parts.node().isrWatch(),
            parts.node().links(),
            parts.node().fetchBytesMax(),
            parts.node().blockingIo(),
            context.getSelf());
    // On a busy loop, actors take turns by the prefixes of their names.
    String name = partition.id().topic() + "-" + partition.id().partition();
    // Stops on any fault: a broken log is opened again only through its recovery.
    this.owner = context.spawn(LogOwner.create(ownerParts), name, parts.loop());
    context.watch(owner);
    partition.attach(owner);
    parts.node().listener().started(partition, context.getSelf());
  }

  public static Behavior<Command> create(Parts parts) {
    return Supervised.replaceable(
        "replica", Behaviors.setup(context -> new ReplicaEntity(context, parts)));
  }

  private static PersistenceId persistenceId(Parts parts) {
    TopicIdPartition id = parts.partition().id();
    return PersistenceId.ofUniqueId(
        id.topicId() + ":" + id.partition() + "@" + parts.node().self());
  }

  /**
   * Frees the events and snapshots of purged topics, whose ids are never given again.
   *
   * @param exists called on the threads of the journal and the snapshot store
   */
  public static void dropDeletedTopics(ActorSystem<?> system, Predicate<TopicId> exists) {
    Predicate<String> isOver = id -> topicOf(id).filter(exists.negate()).isPresent();
    LocalJournal.drop(system, JOURNAL, isOver);
    LocalSnapshots.drop(system, SNAPSHOTS, isOver);
  }

  /** Empty for the ids of other actors. */
  private static Optional<TopicId> topicOf(String persistenceId) {
    Matcher id = PERSISTENCE_ID.matcher(persistenceId);
    return id.matches() ? Optional.of(TopicId.parse(id.group(1))) : Optional.empty();
  }

  @Override
  public String journalPluginId() {
    return JOURNAL;
  }

  @Override
  public String snapshotPluginId() {
    return SNAPSHOTS;
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(
            context.getSystem().settings().config().getInt(EVENTS_PER_SNAPSHOT), SNAPSHOTS_KEPT)
        .withDeleteEventsOnSnapshot();
  }

  @Override
  public EventAdapter<ReplicaEvent, Object> eventAdapter() {
    return new LostEventsAdapter();
  }

  @Override
  public ReplicaState emptyState() {
    return ReplicaState.INITIAL;
  }

  @Override
  public EventHandler<ReplicaState, ReplicaEvent> eventHandler() {
    return core::replay;
  }

  @Override
  public SignalHandler<ReplicaState> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecoveryCompleted)
        .onSignal(RecoveryFailed.class, (state, failed) -> onRecoveryFailed(failed))
        .onSignal(ChildFailed.class, (state, failed) -> onOwnerFailed(failed.getCause()))
        .onSignal(Terminated.class, (state, stopped) -> context.getSelf().tell(new OwnerStopped()))
        .build();
  }

  @Override
  public CommandHandler<Command, ReplicaEvent, ReplicaState> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Passivate.class, command -> onPassivate())
        .onCommand(Stop.class, command -> onStop())
        .onCommand(command -> hasEnded, command -> Effect().none())
        .onCommand(Assign.class, this::onAssign)
        .onCommand(StayOut.class, (state, command) -> onStayOut(state))
        .onCommand(LogChanged.class, this::onLogChanged)
        .onCommand(RoleSettled.class, command -> onRoleSettled(command.skipped()))
        .onCommand(LogFailed.class, this::onLogFailed)
        .onCommand(BecomeIdle.class, command -> onBecomeIdle())
        .onCommand(GoOffline.class, this::onGoOffline)
        .onCommand(Close.class, this::onClose)
        .onCommand(Delete.class, this::onDelete)
        .onCommand(OwnerStopped.class, command -> onOwnerStopped())
        .build();
  }

  private void onRecoveryCompleted(ReplicaState state) {
    owner.tell(new LogOwnerCommand.Open(partition.home().open(partition, state)));
  }

  private void onRecoveryFailed(RecoveryFailed failed) {
    owner.tell(new LogOwnerCommand.GoOffline("The replica's journal cannot be read"));
    report("cannot read the replica's journal", failed.getFailure());
  }

  private Effect<ReplicaEvent, ReplicaState> onAssign(ReplicaState state, Assign assign) {
    if (!assign.config().equals(config)) {
      config = assign.config();
      owner.tell(new LogOwnerCommand.Reconfigure(config));
    }
    Assignment assignment = assign.assignment();
    Optional<ReplicaEvent> decision;
    try {
      decision = core.follow(state, assignment);
    } catch (IllegalStateException broken) {
      owner.tell(new LogOwnerCommand.GoOffline("The replica's metadata is inconsistent"));
      report("the controller's decisions contradict each other", broken);
      return Effect().none();
    }
    return decision
        .<Effect<ReplicaEvent, ReplicaState>>map(
            event -> Effect().persist(event).thenRun(next -> enterRole(next, assignment)))
        .orElseGet(() -> Effect().none().thenRun(same -> enterRole(same, assignment)));
  }

  private Effect<ReplicaEvent, ReplicaState> onStayOut(ReplicaState state) {
    if (ownerFailed) {
      return onRoleSettled(/* skipped= */ false);
    }
    owner.tell(new LogOwnerCommand.StandDown(state.leaderEpoch()));
    return Effect().none();
  }

  /** Sends the owner the role in force; the same role again changes nothing. */
  private void enterRole(ReplicaState state, Assignment assignment) {
    if (ownerFailed) {
      parts.node().listener().settled(partition, /* skipped= */ false);
      return;
    }
    owner.tell(
        state.role() instanceof Follower follower
            ? new LogOwnerCommand.Follow(
                follower.leaderEpoch(),
                follower.leader(),
                core.isOfRole(state, assignment) ? assignment.recovery() : PartitionRecovery.NONE)
            // An image from before the node's start may be older than the journal: then no role.
            : state.role() instanceof Leader && core.isOfRole(state, assignment)
                ? new LogOwnerCommand.Lead(assignment.leaderAndIsr(), assignment.recovery())
                : new LogOwnerCommand.StandDown(state.leaderEpoch()));
  }

  private Effect<ReplicaEvent, ReplicaState> onLogChanged(ReplicaState state, LogChanged changed) {
    if (suspect || changed.suspect()) {
      parts.node().listener().integrityChanged(partition);
    }
    suspect = changed.suspect();
    Optional<ReplicaEvent> event =
        deleted ? Optional.empty() : core.logChanged(state, changed.manifest());
    return event
        .map(Effect()::persist)
        .orElseGet(Effect()::none)
        .thenRun(next -> journaled(state, next, changed));
  }

  private void journaled(ReplicaState before, ReplicaState state, LogChanged changed) {
    if (before.log().isLost() && !state.log().isLost()) {
      LocalJournalSetup.repairsOf(context.getSystem())
          .manifestRebuilt(partition.id().topicPartition());
    }
    owner.tell(new LogOwnerCommand.Journaled(changed.manifest()));
    switch (changed.then()) {
      case CONFIRM_TRUNCATION -> owner.tell(LogOwnerCommand.TruncationJournaled.MESSAGE);
      case REOPEN -> onRecoveryCompleted(state);
      case NOTHING -> {}
    }
  }

  private Effect<ReplicaEvent, ReplicaState> onRoleSettled(boolean skipped) {
    parts.node().listener().settled(partition, skipped);
    return Effect().none();
  }

  private Effect<ReplicaEvent, ReplicaState> onLogFailed(LogFailed failed) {
    report(failed.what(), failed.fault());
    return Effect().none();
  }

  private Effect<ReplicaEvent, ReplicaState> onBecomeIdle() {
    owner.tell(new LogOwnerCommand.BecomeIdle(partition, parts.node().listener()));
    return Effect().none();
  }

  private Effect<ReplicaEvent, ReplicaState> onGoOffline(GoOffline offline) {
    owner.tell(new LogOwnerCommand.GoOffline(offline.reason()));
    return Effect().none();
  }

  private Effect<ReplicaEvent, ReplicaState> onClose(Close close) {
    if (ownerFailed) {
      close.replyTo().tell(new LogOwner.Closed(partition, /* clean= */ false));
      return end();
    }
    owner.tell(new LogOwnerCommand.Close(close.reason(), close.replyTo()));
    return Effect().none();
  }

  private Effect<ReplicaEvent, ReplicaState> onDelete(Delete delete) {
    deleted = true;
    if (ownerFailed) {
      // The files are cleared away when the node starts again.
      return Effect().persist(new ReplicaEvent.Deleted()).thenRun(this::reportEnd);
    }
    return Effect()
        .persist(new ReplicaEvent.Deleted())
        .thenRun(state -> owner.tell(new LogOwnerCommand.Delete(delete.reason())));
  }

  private Effect<ReplicaEvent, ReplicaState> onOwnerStopped() {
    return end();
  }

  private Effect<ReplicaEvent, ReplicaState> end() {
    return Effect().none().thenRun(this::reportEnd);
  }

  private void reportEnd() {
    hasEnded = true;
    parts.node().listener().ended(partition);
  }

  private Effect<ReplicaEvent, ReplicaState> onPassivate() {
    parts.passivate().accept(context.getSelf());
    return Effect().none();
  }

  private Effect<ReplicaEvent, ReplicaState> onStop() {
    return Effect().stop();
  }

  /** The replica stays, offline, so that requests get an answer. */
  private void onOwnerFailed(Throwable fault) {
    ownerFailed = true;
    partition.goOffline(ErrorCode.KAFKA_STORAGE_ERROR);
    report("the partition actor stopped", fault);
  }

  private void report(String what, @Nullable Throwable fault) {
    parts.node().listener().failed(partition, what, fault);
  }
}
