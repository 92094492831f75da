package dev.ritsem.broker.metadata.controller;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.SnapshotCompleted;
import akka.persistence.typed.SnapshotFailed;
import akka.persistence.typed.javadsl.CommandHandlerWithReply;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EffectBuilder;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehaviorWithEnforcedReplies;
import akka.persistence.typed.javadsl.ReplyEffect;
import akka.persistence.typed.javadsl.RetentionCriteria;
import akka.persistence.typed.javadsl.SignalHandler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.quorum.ObserverStatus;
import dev.ritsem.broker.metadata.quorum.QuorumNode;
import dev.ritsem.broker.metadata.quorum.QuorumStatus;
import dev.ritsem.broker.supervision.Restarts;
import dev.ritsem.broker.supervision.Supervised;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The event-sourced actor of {@link ControllerCore}. It persists the core's events, applies them to
 * the image, notifies the commit listener and responds, in this order. It handles one request at a
 * time. Those of nodes overtake those of clients.
 *
 * <p>Each start begins with a new controller epoch; earlier requests are stashed. After a journal
 * failure the actor restarts with backoff and recovers. The pending request then gets no response
 * and times out.
 */
public final class ControllerActor
    extends EventSourcedBehaviorWithEnforcedReplies<
        ControllerActor.Command, MetadataEvent, ClusterImage> {
  /** The persistence id of the metadata in the journal; must never change. */
  static final PersistenceId PERSISTENCE_ID = PersistenceId.ofUniqueId("cluster-metadata");

  /** The stash capacity, which is above the senders' limit. */
  static final int WAITING_MAX = 4_096;

  private static final int SNAPSHOTS_KEPT = 2;

  /** A replay does not wait for the actor, so all of its events can be in the mailbox. */
  private static final long REPLAYED_BYTES_MAX = OperationLimit.REPLAYED_METADATA.bytes();

  private static final Duration RESTART_DELAY_MIN = Duration.ofMillis(200);

  /** Short, so that the controller starts soon after a majority of voters is back. */
  private static final Duration RESTART_DELAY_MAX = Duration.ofSeconds(1);

  /** The election of the journal's writer has its own random delays. */
  private static final double RESTART_DELAY_JITTER = 0;

  /** The actor's protocol. {@link Ask} and {@link NewerImage} can come from other nodes. */
  public sealed interface Command extends ControllerMessage {}

  /** Starts a new controller epoch; sent by the actor to itself. */
  private record Start() implements Command {}

  /** Continues a decision with several writes; sent by the actor to itself. */
  private record ContinueWriting() implements Command {}

  /** The journal no longer accepts the writes of this node. */
  private record WriterStopped() implements Command {}

  /** The next request of a client has its turn; sent by the actor to itself. */
  private record ClientTurn() implements Command {}

  /** A request of a client has begun to wait at the {@link ControllerEntrance}. */
  record ClientArrived() implements Command {}

  /**
   * A {@linkplain ControllerRequest#repeatingSender repeated} request waits at the entrance, which
   * numbers them.
   */
  record BrokerArrived(BrokerId sender, long number) implements Command {}

  /** Ends the wait of requests whose senders no longer count them as pending. */
  record DropOverdue() implements Command {}

  /** A periodic decision is due. */
  private record Due(SubjectControl.Periodic periodic) implements Command {}

  /**
   * A request with its sender.
   *
   * @param client that has requested it, for the history of changes; null if none has
   * @param account whose turn it waits for; null if that is the client's own, or it does not wait
   */
  public record Ask<R>(
      ControllerRequest<R> request,
      ActorRef<ControllerReply<R>> replyTo,
      @Nullable String client,
      @Nullable String account)
      implements Command {
    /** Begins the {@code client} of a node's own report. */
    static final String NODE_PREFIX = "node ";

    public Ask(ControllerRequest<R> request, ActorRef<ControllerReply<R>> replyTo) {
      this(request, replyTo, null, null);
    }

    /** Whether it is a client's request for a decision; the quorum responds to its own. */
    public boolean waitsForTurn() {
      return client != null
          && !client.startsWith(NODE_PREFIX)
          && !(request instanceof DescribeQuorum || request instanceof ChangeVoters);
    }

    /** Responds with an error. Nothing has changed, so the sender has no image to wait for. */
    public void refuse(ErrorCode error, String why) {
      replyTo.tell(new ControllerReply<>(request.getClass(), error, why, 0, null));
    }
  }

  /** The operator's policies have checked a request. */
  private record PolicyChecked<R>(Ask<R> ask, PolicyVerdicts verdicts) implements Command {}

  /**
   * A broker has reported a newer image than this controller's.
   *
   * @param version of that image
   */
  public record NewerImage(long version) implements Command {}

  private final ActorContext<Command> context;
  private final ControllerDeployment deployment;
  private final ControllerSettings settings;
  private final TimerScheduler<Command> timers;
  private final ControllerCore core;
  private final Supplier<List<ObserverStatus>> observers;
  private final CommitListener commits;
  private final ControllerEntrance entrance;

  /** Whether a {@link ClientTurn} is on its way. */
  private boolean isTurnSent;

  /** Whether the actor has started its controller epoch. */
  private boolean elected;

  /** The remaining writes of the current decision; null if there is none. */
  private @Nullable RemainingWrites remaining;

  /** The size of the events that were written or replayed since the last attempt at a snapshot. */
  private long bytesSinceSnapshot;

  /** The sequence number of the last event of the newest write. */
  private long endOfWrite;

  /**
   * Creates a controller that gets requests from one {@link ControllerProxy}, which limits them.
   *
   * @param commits notified of every commit
   */
  public static Behavior<Command> create(
      ControllerDeployment deployment,
      ControllerSettings settings,
      ControllerCore core,
      Supplier<List<ObserverStatus>> observers,
      CommitListener commits) {
    return create(deployment, settings, core, observers, commits, new ControllerEntrance());
  }

  /**
   * Creates the controller of a cluster. The caller ensures that there is only one, and spawns it
   * on the {@link ControllerThread}.
   *
   * @param entrance through which the caller passes all commands
   */
  public static Behavior<Command> create(
      ControllerDeployment deployment,
      ControllerSettings settings,
      ControllerCore core,
      Supplier<List<ObserverStatus>> observers,
      CommitListener commits,
      ControllerEntrance entrance) {
    Behavior<Command> controller =
        Behaviors.setup(context ->
            Behaviors.withTimers(timers -> {
              watchWriter(context);
              return entrance.droppingOverdue(
                  new ControllerActor(
                      context, timers, deployment, settings, core, observers, commits, entrance));
            }));
    // All that matters is in the journal, so the actor recovers from any other failure.
    return Supervised.restarting(
        Restarts.CONTROLLER,
        Behaviors.supervise(controller)
            .onFailure(ForeignJournalException.class, SupervisorStrategy.stop()));
  }

  private static void watchWriter(ActorContext<Command> context) {
    ActorRef<QuorumNode.WriterStopped> adapter =
        context.messageAdapter(QuorumNode.WriterStopped.class, event -> new WriterStopped());
    context
        .getSystem()
        .eventStream()
        .tell(new EventStream.Subscribe<>(QuorumNode.WriterStopped.class, adapter));
  }

  private ControllerActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ControllerDeployment deployment,
      ControllerSettings settings,
      ControllerCore core,
      Supplier<List<ObserverStatus>> observers,
      CommitListener commits,
      ControllerEntrance entrance) {
    super(
        PERSISTENCE_ID,
        SupervisorStrategy.restartWithBackoff(
            RESTART_DELAY_MIN, RESTART_DELAY_MAX, RESTART_DELAY_JITTER));
    this.context = context;
    this.timers = timers;
    this.deployment = deployment;
    this.settings = settings;
    this.core = core;
    this.observers = observers;
    this.commits = commits;
    this.entrance = entrance;
  }

  @Override
  public String journalPluginId() {
    return deployment.journalPluginId();
  }

  @Override
  public String snapshotPluginId() {
    return deployment.snapshotPluginId();
  }

  @Override
  public Optional<Integer> stashCapacity() {
    return Optional.of(WAITING_MAX);
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(settings.snapshotEveryEvents(), SNAPSHOTS_KEPT)
        .withDeleteEventsOnSnapshot();
  }

  /**
   * Adds snapshots after large events. Only at the end of a write: an earlier one would take the
   * place of a snapshot of the retention, which also deletes events.
   */
  @Override
  public boolean shouldSnapshot(ClusterImage image, MetadataEvent event, long sequenceNr) {
    return sequenceNr == endOfWrite && bytesSinceSnapshot > REPLAYED_BYTES_MAX;
  }

  private EffectBuilder<MetadataEvent, ClusterImage> persist(List<MetadataEvent> write) {
    endOfWrite = lastSequenceNumber(context) + write.size();
    return Effect().persist(write);
  }

  @Override
  public ClusterImage emptyState() {
    return ClusterImage.EMPTY;
  }

  @Override
  public EventHandler<ClusterImage, MetadataEvent> eventHandler() {
    return (image, event) -> {
      bytesSinceSnapshot += EventWrites.sizeOf(event);
      return image.apply(event);
    };
  }

  @Override
  public SignalHandler<ClusterImage> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecoveryCompleted)
        .onSignal(SnapshotCompleted.class, (image, completed) -> bytesSinceSnapshot = 0)
        .onSignal(SnapshotFailed.class, this::onSnapshotFailed)
        .build();
  }

  private void onSnapshotFailed(ClusterImage image, SnapshotFailed failed) {
    bytesSinceSnapshot = 0;
    context
        .getLog()
        .warn(
            "Metadata snapshot at version {} was not saved; the journal still has all events",
            image.version(),
            failed.failure());
  }

  @Override
  public CommandHandlerWithReply<Command, MetadataEvent, ClusterImage> commandHandler() {
    return newCommandHandlerWithReplyBuilder()
        .forAnyState()
        .onCommand(Start.class, this::onStart)
        .onCommand(Ask.class, this::onAsk)
        .onCommand(ClientArrived.class, this::onClientArrived)
        .onCommand(BrokerArrived.class, this::onBrokerArrived)
        .onCommand(ClientTurn.class, this::onClientTurn)
        .onCommand(DropOverdue.class, this::onDropOverdue)
        .onCommand(PolicyChecked.class, this::onPolicyChecked)
        .onCommand(NewerImage.class, this::onNewerImage)
        .onCommand(WriterStopped.class, this::onWriterStopped)
        .onCommand(ContinueWriting.class, this::onContinueWriting)
        .onCommand(Due.class, this::onDue)
        .build();
  }

  private void onRecoveryCompleted(ClusterImage image) {
    long persisted = lastSequenceNumber(context);
    if (persisted != image.version()) {
      throw new IllegalStateException(
          "the journal ends at event %s, but the recovered image has version %s"
              .formatted(persisted, image.version()));
    }
    // This is the same object as before a failure of the journal. Requests wait for the new epoch,
    // which first completes what was not committed.
    elected = false;
    remaining = null;
    isTurnSent = false;
    // No broker must get the image of another cluster, on which the start fails.
    if (!image.isFormatted() || image.clusterId().equals(clusterIdWith(image))) {
      commits.recovered(image);
    }
    // Akka has cancelled them if the journal has failed.
    core.periodic()
        .forEach(one -> timers.startTimerWithFixedDelay(one.name(), new Due(one), one.interval()));
    context.getSelf().tell(new Start());
  }

  private ReplyEffect<MetadataEvent, ClusterImage> onStart(ClusterImage image, Start command) {
    String clusterId = clusterIdWith(image);
    Optional<List<MetadataEvent>> first =
        image.isFormatted() ? Optional.of(List.of()) : deployment.firstMetadata().get();
    if (first.isEmpty()) {
      return Effect().noReply();
    }
    ControllerResult<Integer> claim =
        core.start(image, clusterId, deployment.nodeId(), first.get());
    // All or nothing of a new cluster's metadata: a broker deletes what they do not name.
    List<List<MetadataEvent>> writes =
        image.isFormatted() ? claim.writes() : List.of(claim.events());
    return writeNext(new RemainingWrites(writes, after -> onElected(after, claim.reply())));
  }

  private String clusterIdWith(ClusterImage image) {
    return deployment.formatted() || !image.isFormatted()
        ? deployment.clusterId()
        : image.clusterId();
  }

  private void onElected(ClusterImage image, int controllerEpoch) {
    elected = true;
    context
        .getLog()
        .info(
            "Controller of cluster {} started in epoch {} at metadata version {}",
            image.clusterId(),
            controllerEpoch,
            image.version());
  }

  private ReplyEffect<MetadataEvent, ClusterImage> onNewerImage(
      ClusterImage image, NewerImage command) {
    return command.version() > image.version() ? checkJournal(image) : Effect().noReply();
  }

  private ReplyEffect<MetadataEvent, ClusterImage> onWriterStopped(
      ClusterImage image, WriterStopped command) {
    return checkJournal(image);
  }

  /**
   * A controller that may have been replaced tries to start a new controller epoch: the journal
   * rejects that write, and the actor recovers with the events of the other controller.
   */
  private ReplyEffect<MetadataEvent, ClusterImage> checkJournal(ClusterImage image) {
    return elected && remaining == null ? onStart(image, new Start()) : Effect().noReply();
  }

  @SuppressWarnings("unchecked") // commands are told apart by their raw type
  private ReplyEffect<MetadataEvent, ClusterImage> onAsk(ClusterImage image, Ask<?> command) {
    if (command.request() instanceof DescribeQuorum) {
      return ofQuorum(
          image,
          (Ask<QuorumStatus>) command,
          quorum -> quorum.status().thenApply(status -> status.withObservers(observers.get())));
    } else if (command.request() instanceof ChangeVoters request) {
      // This is for a node that stands alone; in a cluster it takes several steps
      // (liveness.VoterChanges).
      return ofQuorum(
          image, (Ask<QuorumStatus>) command, quorum -> quorum.change(request.change()));
    } else if (command.waitsForTurn()) {
      return entrance.enter(command) ? onClientArrived() : Effect().noReply();
    }
    return decide(image, command, core.newVerdicts());
  }

  private ReplyEffect<MetadataEvent, ClusterImage> onClientArrived() {
    sendTurn();
    return Effect().noReply();
  }

  private ReplyEffect<MetadataEvent, ClusterImage> onBrokerArrived(
      ClusterImage image, BrokerArrived command) {
    if (!elected || remaining != null) {
      return Effect().stash();
    }
    Ask<?> newest = entrance.takeNewest(command);
    return newest == null ? Effect().noReply() : decide(image, newest, core.newVerdicts());
  }

  private void sendTurn() {
    if (!isTurnSent && !entrance.waiting.isEmpty()) {
      isTurnSent = true;
      context.getSelf().tell(new ClientTurn());
    }
  }

  /** While a decision is being written, the end of its last write sends the next turn. */
  private ReplyEffect<MetadataEvent, ClusterImage> onClientTurn(
      ClusterImage image, ClientTurn command) {
    isTurnSent = false;
    Ask<?> next = elected && remaining == null ? entrance.waiting.next() : null;
    if (next == null) {
      return Effect().noReply();
    }
    sendTurn();
    return decide(image, next, core.newVerdicts());
  }

  private ReplyEffect<MetadataEvent, ClusterImage> onDropOverdue(
      ClusterImage image, DropOverdue command) {
    // The entrance has dropped the requests. A full stash may have dropped the turn.
    isTurnSent = false;
    sendTurn();
    return Effect().noReply();
  }

  private ReplyEffect<MetadataEvent, ClusterImage> onPolicyChecked(
      ClusterImage image, PolicyChecked<?> command) {
    return decide(image, command);
  }

  private <R> ReplyEffect<MetadataEvent, ClusterImage> decide(
      ClusterImage image, PolicyChecked<R> command) {
    return decide(image, command.ask(), command.verdicts());
  }

  // The quorum's writer runs on this node and knows the state of the voters.
  private ReplyEffect<MetadataEvent, ClusterImage> ofQuorum(
      ClusterImage image,
      Ask<QuorumStatus> ask,
      Function<QuorumNode, CompletionStage<QuorumStatus>> request) {
    if (!deployment.journalPluginId().equals(QuorumNode.JOURNAL_PLUGIN_ID)) {
      String why = "This node stores its metadata in a local journal and has no quorum.";
      return Effect()
          .reply(ask.replyTo(), rejection(ask, ErrorCode.UNSUPPORTED_VERSION, why, image));
    }
    Callbacks.onComplete(
        request.apply(QuorumNode.start(context.getSystem())),
        (status, failure) ->
            ask.replyTo()
                .tell(
                    status == null
                        ? quorumRejection(ask, failure, image)
                        : reply(ask, status, image)));
    return Effect().noReply();
  }

  private static ControllerReply<QuorumStatus> quorumRejection(
      Ask<QuorumStatus> ask, @Nullable Throwable failure, ClusterImage image) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof WireException refused
        ? rejection(ask, refused.error(), refused.getMessage(), image)
        : rejection(
            ask,
            ErrorCode.REQUEST_TIMED_OUT,
            "The writer of the metadata quorum did not respond in time.",
            image);
  }

  /** Decides on a request, commits the events, notifies the listener and responds. */
  // A fault in one decision must not end the controller, which would stop all changes.
  private <R> ReplyEffect<MetadataEvent, ClusterImage> decide(
      ClusterImage image, Ask<R> ask, PolicyVerdicts verdicts) {
    if (!elected || remaining != null) {
      return Effect().stash();
    }
    ControllerResult<R> result;
    List<List<MetadataEvent>> writes;
    try {
      result = core.decide(image, ask.request(), verdicts);
      if (!verdicts.isComplete()) {
        return askPolicies(ask, verdicts);
      }
      writes = core.writes(image, result, ask.client());
    } catch (WireException e) {
      return verdicts.isComplete()
          ? Effect().reply(ask.replyTo(), rejection(ask, e.error(), e.getMessage(), image))
          : askPolicies(ask, verdicts);
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      String request = ask.request().getClass().getSimpleName();
      context.getLog().error("{} failed; nothing was changed", request, e);
      String where = "See the controller's log for the cause.";
      return Effect()
          .reply(ask.replyTo(), rejection(ask, ErrorCode.UNKNOWN_SERVER_ERROR, where, image));
    }
    if (writes.isEmpty()) {
      return Effect().reply(ask.replyTo(), reply(ask, result.reply(), image));
    }
    if (writes.size() == 1) {
      return persist(writes.get(0))
          .thenRun(after -> commits.committed(writes.get(0), after))
          .thenReply(ask.replyTo(), after -> reply(ask, result.reply(), after));
    }
    return writeNext(
        new RemainingWrites(
            writes, after -> ask.replyTo().tell(reply(ask, result.reply(), after))));
  }

  /** Decides again when the policies have responded; other requests continue meanwhile. */
  private ReplyEffect<MetadataEvent, ClusterImage> askPolicies(
      Ask<?> ask, PolicyVerdicts verdicts) {
    ActorRef<Command> self = context.getSelf();
    Runnable release = ask.waitsForTurn() ? entrance.waiting.hold(ask) : () -> {};
    // As a stage, so that the request is also released if the policies throw.
    Callbacks.logFailure(
        CompletableFuture.completedFuture(verdicts)
            .thenCompose(known -> known.completed(WaitingClientAsks.accountOf(ask)))
            .whenComplete((checked, failure) -> release.run())
            .thenAccept(checked -> self.tell(new PolicyChecked<>(ask, checked))));
    return Effect().noReply();
  }

  private static <R> ControllerReply<R> reply(Ask<R> ask, R value, ClusterImage image) {
    return new ControllerReply<>(
        ask.request().getClass(), ErrorCode.NONE, null, image.version(), value);
  }

  private static <R> ControllerReply<R> rejection(
      Ask<R> ask, ErrorCode error, @Nullable String message, ClusterImage image) {
    return new ControllerReply<>(ask.request().getClass(), error, message, image.version(), null);
  }

  /** Makes a periodic decision; skipped while another decision is being written. */
  private ReplyEffect<MetadataEvent, ClusterImage> onDue(ClusterImage image, Due command) {
    if (!elected || remaining != null) {
      return Effect().noReply();
    }
    List<List<MetadataEvent>> writes = EventWrites.of(command.periodic().decision().apply(image));
    return writes.isEmpty()
        ? Effect().noReply()
        : writeNext(new RemainingWrites(writes, after -> {}));
  }

  private ReplyEffect<MetadataEvent, ClusterImage> onContinueWriting(
      ClusterImage image, ContinueWriting command) {
    RemainingWrites rest = remaining;
    return rest == null ? Effect().noReply() : writeNext(rest);
  }

  /** Persists the first write. Other commands are stashed until the last one is committed. */
  private ReplyEffect<MetadataEvent, ClusterImage> writeNext(RemainingWrites rest) {
    List<MetadataEvent> write = rest.writes().get(0);
    List<List<MetadataEvent>> later = rest.writes().subList(1, rest.writes().size());
    if (later.isEmpty()) {
      return persist(write)
          .thenRun(after -> {
            remaining = null;
            commits.committed(write, after);
            rest.whenDone().accept(after);
            sendTurn();
          })
          .thenNoReply()
          .thenUnstashAll();
    }
    return persist(write)
        .thenRun(after -> {
          remaining = new RemainingWrites(later, rest.whenDone());
          commits.committed(write, after);
          context.getSelf().tell(new ContinueWriting());
        })
        .thenNoReply();
  }

  /** The remaining writes of a decision, in order; at least one. */
  private record RemainingWrites(
      List<List<MetadataEvent>> writes, Consumer<ClusterImage> whenDone) {}
}
