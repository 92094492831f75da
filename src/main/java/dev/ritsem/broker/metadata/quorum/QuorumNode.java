package dev.ritsem.broker.metadata.quorum;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Adapter;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.ToVoter;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import dev.ritsem.broker.metadata.quorum.VoterDirectory.OnDamage;
import dev.ritsem.broker.metadata.quorum.WriterEpoch.Confirmed;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The Akka extension that runs a node's part of the quorum: a voter and a writer, as actors below
 * {@code /system}. It requires a {@link QuorumSetup}. With one voter no message leaves the node, so
 * the actor system needs no reachable address.
 */
public final class QuorumNode implements Extension {
  /** The journal plugin that persists to the quorum. */
  public static final String JOURNAL_PLUGIN_ID = "ritsem.quorum-journal";

  /** The snapshot plugin that persists to the quorum. */
  public static final String SNAPSHOT_PLUGIN_ID = "ritsem.quorum-snapshots";

  private static final String VOTER = "ritsem-quorum-voter";
  private static final String WRITER = "ritsem-quorum-writer";
  private static final String VOTER_DISPATCHER = "ritsem.quorum-journal.voter-dispatcher";
  static final int SEGMENT_BYTES = 4 * 1024 * 1024;
  private static final Id ID = new Id();

  private final QuorumSetup setup;
  private final MessageSender sender;
  private final ActorRef<VoterCommand> voter;
  private final ActorRef<WriterCommand> writer;

  /** The persistent actors that have started recovery and have not stopped. */
  private final Set<akka.actor.ActorRef> users = ConcurrentHashMap.newKeySet();

  private volatile boolean hadUsers;

  /**
   * Published on the event stream when this node is no longer the writer of the epoch in which it
   * wrote. Its persistent actors may be out of date.
   */
  public record WriterStopped() {}

  private static final class Id extends ExtensionId<QuorumNode> {
    @Override
    public QuorumNode createExtension(ActorSystem<?> system) {
      return new QuorumNode(system);
    }
  }

  private final CompletableFuture<Done> opened = new CompletableFuture<>();

  private QuorumNode(ActorSystem<?> system) {
    this.setup = QuorumSetup.of(Adapter.toClassic(system));
    this.sender = new MessageSender(system);
    this.voter =
        SupervisionTree.of(system)
            .spawn(
                QuorumVoter.create(new OpenedVoterLog(setup, sender, opened), this::nowMs),
                VOTER,
                DispatcherSelector.fromConfig(VOTER_DISPATCHER));
    WriterCore core =
        new WriterCore(
            new WriterId(setup.self(), setup.ids().nextUuid()),
            setup.voterIds(),
            sender,
            setup.random(),
            QuorumLimits.DEFAULT);
    this.writer =
        SupervisionTree.of(system)
            .spawn(
                QuorumWriter.create(core, setup.clock()),
                WRITER,
                DispatcherSelector.defaultDispatcher());
    sender.open(voter, writer);
  }

  /**
   * Starts the quorum of an actor system unless it runs. Every voter's node does this during its
   * start.
   */
  public static QuorumNode start(ActorSystem<?> system) {
    return ID.apply(system);
  }

  static QuorumNode of(akka.actor.ActorSystem system) {
    return start(Adapter.toTyped(system));
  }

  /**
   * Finds nodes that are not among the voters: a writer and a voter may have learned of different
   * ones.
   *
   * @param others gives the address of a member of the cluster, or null
   */
  public void findOthersBy(Function<BrokerId, @Nullable Voter> others) {
    sender.others = others;
  }

  /** Names other voters; the log says which of them count. */
  public void votersAre(List<Voter> voters) {
    sender.name(voters);
    writer.tell(new QuorumWriter.NameVoters(voters.stream().map(Voter::id).sorted().toList()));
  }

  /** The actors of the writer and of the voter, which has the journal's files open. */
  public List<ActorRef<?>> actors() {
    return List.of(writer, voter);
  }

  /**
   * The status of the quorum, complete only on the writer's node. Fails if the actor system stops.
   */
  public CompletionStage<QuorumStatus> status() {
    CompletableFuture<QuorumStatus> done = new CompletableFuture<>();
    writer.tell(new QuorumWriter.GetStatus(done));
    return done.orTimeout(WriterCore.COMMAND_LIMIT_MS, TimeUnit.MILLISECONDS);
  }

  /**
   * Adds a voter or removes one; possible only on the writer's node. Completes with the status
   * after the change is committed; fails with a WireException if it is not possible.
   */
  public CompletionStage<QuorumStatus> change(VoterChange change) {
    CompletableFuture<Long> done = new CompletableFuture<>();
    writer.tell(new QuorumWriter.ChangeVoters(change, done));
    return done.orTimeout(WriterCore.COMMAND_LIMIT_MS, TimeUnit.MILLISECONDS)
        .thenCompose(committed -> status());
  }

  /**
   * Resigns as writer, or as candidate; called when the last persistent actor has stopped. Without
   * it a replaced writer would have to wait for a timeout before it can return; safety does not
   * depend on it.
   */
  public void resign() {
    writer.tell(new QuorumWriter.Resign());
  }

  /** Completes when this node's log is open; fails with the reason if it cannot be used. */
  public CompletionStage<Done> opened() {
    return opened;
  }

  /** Registers a persistent actor that starts recovery. */
  void addUser(akka.actor.ActorRef user) {
    users.add(user);
    hadUsers = true;
  }

  /** Removes a persistent actor that has stopped, and resigns after the last one. */
  void removeUser(akka.actor.ActorRef user) {
    if (users.remove(user) && users.isEmpty()) {
      resign();
    }
  }

  /**
   * Completes when this node is the newest writer and all earlier appends are committed. Fails
   * after the last persistent actor has stopped: nothing would make this writer resign, and it
   * would keep out the writer that it replaces.
   */
  CompletableFuture<Confirmed> confirm() {
    if (isAbandoned()) {
      return CompletableFuture.failedFuture(
          new NotWriterException("the last persistent actor of this node has stopped"));
    }
    CompletableFuture<Confirmed> done = new CompletableFuture<>();
    writer.tell(new QuorumWriter.Confirm(done));
    if (isAbandoned()) {
      // The last actor has stopped meanwhile, and its resignation may have come first.
      resign();
    }
    return done;
  }

  private boolean isAbandoned() {
    return hadUsers && users.isEmpty();
  }

  /**
   * Appends a command; completes when it is committed.
   *
   * @param epoch in which the sender has recovered
   */
  CompletableFuture<Long> append(int epoch, JournalCommand command) {
    ByteBuffer encoded = command.encode();
    CompletableFuture<Long> done = new CompletableFuture<>();
    writer.tell(new QuorumWriter.AppendCommand(epoch, encoded, done));
    return done;
  }

  /** Reads after this voter has applied all committed entries up to an index. */
  <T> CompletableFuture<T> read(long index, QuorumVoter.Reading<T> reading) {
    CompletableFuture<T> done = new CompletableFuture<>();
    long untilMs = nowMs() + WriterCore.CONFIRM_LIMIT_MS;
    voter.tell(new QuorumVoter.Read<>(index, untilMs, reading, done));
    return done;
  }

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(setup.clock().nanoTime());
  }

  private static final class OpenedVoterLog implements QuorumVoter.Opening {
    private final QuorumSetup setup;
    private final MessageSender out;
    private final CompletableFuture<Done> opened;
    private @Nullable VoterLog log;

    OpenedVoterLog(QuorumSetup setup, MessageSender out, CompletableFuture<Done> opened) {
      this.opened = opened;
      this.setup = setup;
      this.out = out;
    }

    @Override
    public VoterCore open() throws IOException {
      try {
        OnDamage onDamage = hasOtherVoters() ? OnDamage.REPAIR : OnDamage.FAIL;
        VoterLog found =
            VoterLog.open(setup.disk(), setup.directory(), setup.ids(), SEGMENT_BYTES, onDamage);
        log = found;
        VoterCore core = new VoterCore(found, setup.self(), out, QuorumLimits.DEFAULT);
        opened.complete(Done.getInstance());
        return core;
      } catch (IOException | RuntimeException e) {
        opened.completeExceptionally(e);
        throw e;
      }
    }

    @Override
    public boolean hasOtherVoters() {
      return out.addresses.keySet().stream().anyMatch(voter -> !voter.equals(setup.self()));
    }

    @Override
    public void close() throws IOException {
      if (log != null) {
        log.close();
      }
    }
  }

  /** The message sender: uses references for local actors and actor paths for remote ones. */
  private final class MessageSender implements QuorumMessageSink {
    private final ActorSystem<?> system;
    private volatile Map<BrokerId, Voter> addresses = Map.of();
    private volatile Function<BrokerId, @Nullable Voter> others = id -> null;

    /** Null until both actors are started. */
    private volatile @Nullable ActorRef<VoterCommand> localVoter;

    private volatile @Nullable ActorRef<WriterCommand> localWriter;

    MessageSender(ActorSystem<?> system) {
      this.system = system;
      name(setup.voters());
    }

    void name(List<Voter> voters) {
      addresses = voters.stream().collect(Collectors.toUnmodifiableMap(Voter::id, one -> one));
    }

    void open(ActorRef<VoterCommand> ownVoter, ActorRef<WriterCommand> ownWriter) {
      localVoter = ownVoter;
      localWriter = ownWriter;
    }

    @Override
    public void send(BrokerId node, QuorumMessage message) {
      boolean toVoter = message instanceof ToVoter;
      if (!node.equals(setup.self())) {
        Voter known = addresses.get(node);
        Voter to = known == null ? others.apply(node) : known;
        if (to != null) {
          setup
              .remoting()
              .send(system, to, toVoter ? "/system/" + VOTER : "/system/" + WRITER, message);
        }
      } else if (message instanceof ToVoter own) {
        tell(localVoter, own);
      } else if (message instanceof QuorumMessage.ToWriter own) {
        tell(localWriter, own);
      }
    }

    private static <T> void tell(@Nullable ActorRef<T> actor, T message) {
      if (actor != null) {
        actor.tell(message);
      }
    }
  }
}
