package dev.ritsem.broker.registry;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.Lazy;
import dev.ritsem.base.limit.AttemptExecutor;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.TaskAttempt;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.Coordinators;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.routing.BrokerClient;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The schema registry as every node has it. The leader of the registry's topic answers; the other
 * nodes pass calls on to it, with their users. Thread-safe; does not block.
 *
 * <p>While there is no leader, calls wait for the next one, but not for long.
 */
public final class NodeRegistry {
  private static final Logger log = LoggerFactory.getLogger(NodeRegistry.class);

  /** The topic of Confluent's registry. */
  public static final String TOPIC = SystemTopics.SCHEMAS;

  /** Most elections are over by then. */
  private static final long WAIT_NANOS = Duration.ofSeconds(5).toNanos();

  private static final long PAUSE_MS = 50;

  /** Recently read schemas get this fraction (1/n) of the memory for all schemas. */
  private static final int RECENT_PART = 4;

  /**
   * The calls of one user in flight to the leader. With many users at a time, some share a
   * connection, whose responses arrive in order. {@link OpenCalls} bounds the calls that wait.
   */
  static final int FORWARDED_OF_USER_MAX = 2;

  /**
   * The calls of one user that the leader has begun. Each can hold much more than its body: a copy
   * of a stored schema.
   */
  private static final int IN_WORK_OF_USER_MAX = 4;

  private final Parts parts;
  private final AttemptThreads threads;
  private final OpenCalls calls;
  private final RecentReplies recent;
  private final Limiter<Object> forwarded = new Limiter<>();
  private final Limiter<Object> inWork = new Limiter<>();

  private final Lazy<List<RegistryOperation>> operations;

  /** Weak, so that a node that no longer leads keeps no state. */
  private volatile WeakReference<StoredState> storedOfCalls =
      new WeakReference<>(new StoredState());

  /**
   * What the registry uses.
   *
   * @param locator finds the leader of the topic, and creates the topic
   * @param sizeMax of all schemas, in bytes; as much is for calls
   */
  public record Parts(
      BrokerId self,
      Coordinators<RegistryRequest<?>, RegistryStateMachine> states,
      CoordinatorLocator locator,
      ImagePublisher images,
      BrokerClient brokers,
      Clock clock,
      Timers timers,
      MemoryBudget memory,
      long sizeMax) {}

  public NodeRegistry(Parts parts) {
    this(parts, AttemptThreads.start("ritsem-registry", parts.clock()));
  }

  NodeRegistry(Parts parts, AttemptThreads threads) {
    this.threads = threads;
    this.parts = parts;
    this.operations =
        new Lazy<>(() -> RegistryOperations.all(() -> parts.images().current().clusterId()));
    this.calls = new OpenCalls(parts.sizeMax());
    this.recent = new RecentReplies(parts.sizeMax() / RECENT_PART, parts.clock());
  }

  Clock clock() {
    return parts.clock();
  }

  /** What the registry can do. The table is made when it is first needed. */
  public List<RegistryOperation> operations() {
    return operations.get();
  }

  /**
   * For whom a call is answered.
   *
   * @param user whose permissions apply
   * @param payer the account in whose turn and share it is answered: a node calls for many users
   */
  private record Caller(RequestAccess user, String payer, BooleanSupplier isAbandoned) {
    void requirePresent() {
      if (isAbandoned.getAsBoolean()) {
        throw RegistryException.timedOut("The connection has closed.");
      }
    }
  }

  /** A call on its way to the leader, for a user, until a time. */
  private record Open(
      RegistryCall call, RegistryOperation operation, Caller caller, long untilNanos) {}

  /**
   * Answers a call, here or at the leader. Faults are responses, too.
   *
   * @param user may do less than this node
   */
  public CompletionStage<RegistryReply> answer(RegistryCall call, RequestAccess user) {
    return answer(call, user, user.account(), () -> false);
  }

  /** The same in the turn of another account, and not begun once its client has gone. */
  CompletionStage<RegistryReply> answer(
      RegistryCall call, RequestAccess user, String payer, BooleanSupplier isAbandoned) {
    RegistryReply known = recent.find(call, user, acls());
    if (known != null) {
      return CompletableFuture.completedFuture(known);
    }
    return answer(call, new Caller(user, payer, isAbandoned), operations());
  }

  /**
   * Answers what this broker asks about the records of a client.
   *
   * @param call of {@link ValidationReads}
   */
  CompletionStage<RegistryReply> answerBroker(
      RegistryCall call, RequestAccess client, String payer) {
    return answer(call, new Caller(client, payer, () -> false), ValidationReads.ALL);
  }

  private CompletionStage<RegistryReply> answer(
      RegistryCall call, Caller caller, List<RegistryOperation> possible) {
    return counted(
        call,
        caller,
        possible,
        operation -> ask(new Open(call, operation, caller, parts.clock().nanoTime() + WAIT_NANOS)));
  }

  /**
   * Answers a call that another broker has passed on.
   *
   * @return fails with NOT_COORDINATOR if this node does not lead the topic
   */
  CompletionStage<RegistryReply> answerHere(
      RegistryCall call, RequestAccess user, String payer, BooleanSupplier isAbandoned) {
    Caller caller = new Caller(user, payer, isAbandoned);
    return counted(
        call,
        caller,
        Stream.of(operations(), ValidationReads.ALL).flatMap(List::stream).toList(),
        operation -> answerHere(call, operation, caller));
  }

  private CompletionStage<RegistryReply> counted(
      RegistryCall call,
      Caller caller,
      List<RegistryOperation> possible,
      Function<RegistryOperation, CompletionStage<RegistryReply>> answer) {
    RegistryOperation operation =
        possible.stream()
            .filter(one -> one.name().equals(call.operation()))
            .findFirst()
            .orElse(null);
    if (operation == null) {
      return CompletableFuture.completedFuture(
          RegistryReply.of(
              RegistryException.badRequest("Unknown operation '%s'.".formatted(call.operation()))));
    }
    String owner = caller.payer();
    if (!calls.begin(owner, call)) {
      return CompletableFuture.completedFuture(RegistryReply.of(RegistryException.busy()));
    }
    return answer
        .apply(operation)
        .whenComplete((reply, failure) -> calls.end(owner, call))
        .handle(NodeRegistry::withFaults)
        .thenCompose(reply -> reply);
  }

  private static CompletionStage<RegistryReply> withFaults(
      @Nullable RegistryReply reply, @Nullable Throwable failure) {
    if (reply != null) {
      return CompletableFuture.completedFuture(reply);
    }
    Throwable cause = CompletionCause.ofNullable(failure);
    if (cause instanceof RegistryException fault) {
      return CompletableFuture.completedFuture(RegistryReply.of(fault));
    }
    if (cause instanceof PeakMemory.NoMemoryNow) {
      return CompletableFuture.completedFuture(RegistryReply.of(RegistryException.noMemory()));
    }
    if (!(cause instanceof WireException)) {
      log.error("A request to the schema registry failed", cause);
    }
    return CompletableFuture.failedFuture(cause);
  }

  private CompletionStage<RegistryReply> ask(Open open) {
    if (!open.operation().changes()
        && TopicsImage.of(parts.images().current()).find(TOPIC) == null) {
      return answerOnWorker(new StoredState(), open.call(), open.operation(), open.caller());
    }
    return parts
        .locator()
        .locate(RegistryStateMachine.ENTITY)
        .thenCompose(leader ->
            leader.id().equals(parts.self())
                ? answerHere(open.call(), open.operation(), open.caller())
                : forward(leader.id(), open))
        .handle((reply, failure) -> reply == null ? retry(open, failure) : done(reply))
        .thenCompose(reply -> reply);
  }

  private static CompletionStage<RegistryReply> done(RegistryReply reply) {
    return CompletableFuture.completedFuture(reply);
  }

  private CompletionStage<RegistryReply> forward(BrokerId leader, Open open) {
    Object acls = acls();
    String owner = open.caller().payer();
    RequestAccess user = open.caller().user();
    return forwarded
        .acquireWhenFree(owner, FORWARDED_OF_USER_MAX, workers(open.caller()))
        .thenRun(open.caller()::requirePresent)
        .thenCompose(acquired ->
            parts
                .brokers()
                .send(leader, ApiKeys.ENVELOPE, RegistryEnvelope.of(open.call(), user, owner)))
        .whenComplete((response, failure) -> forwarded.release(owner, 1))
        .thenApply(response -> {
          RegistryReply reply = RegistryReply.from((EnvelopeResponseData) response);
          recent.add(open.call(), user, acls, reply);
          return reply;
        });
  }

  private Object acls() {
    return AclsImage.of(parts.images().current());
  }

  /** Without a leader, all begins again; also if a call was under way that can be repeated. */
  private CompletionStage<RegistryReply> retry(Open open, @Nullable Throwable failure) {
    Throwable cause = CompletionCause.ofNullable(failure);
    boolean hasNotBegun = isWithoutLeader(cause);
    if (!hasNotBegun && !(cause instanceof RetriableException)) {
      return CompletableFuture.failedFuture(cause);
    }
    if (parts.clock().nanoTime() - open.untilNanos() >= 0
        || (!hasNotBegun && !open.operation().isRepeatable())) {
      return CompletableFuture.failedFuture(
          hasNotBegun
              ? RegistryException.noLeader(
                  "The topic %s has no leader, or too few in-sync replicas; try again."
                      .formatted(TOPIC))
              : RegistryException.notForwarded(
                  "The leader of topic %s did not respond. The request may have been applied."
                      .formatted(TOPIC)));
    }
    return parts.timers().pauseMs(PAUSE_MS).thenCompose(over -> ask(open));
  }

  private static boolean isWithoutLeader(@Nullable Throwable cause) {
    return cause instanceof WireException refusal && isWithoutLeader(refusal.error());
  }

  private static boolean isWithoutLeader(ErrorCode error) {
    return error == ErrorCode.NOT_COORDINATOR
        || error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
        || error == ErrorCode.COORDINATOR_NOT_AVAILABLE;
  }

  private CompletionStage<RegistryReply> answerHere(
      RegistryCall call, RegistryOperation operation, Caller caller) {
    String owner = caller.payer();
    StoredState stored = sharedState();
    return inWork
        .acquireWhenFree(owner, IN_WORK_OF_USER_MAX, workers(caller))
        .thenCompose(acquired -> stored.catchUp(writer(/* repeatable= */ true)))
        .thenCompose(current -> answerOnWorker(stored, call, operation, caller))
        .whenComplete((reply, failure) -> inWork.release(owner, 1));
  }

  /** Calls that race here may get different ones, which is as correct. */
  private StoredState sharedState() {
    StoredState stored = storedOfCalls.get();
    if (stored == null) {
      stored = new StoredState();
      storedOfCalls = new WeakReference<>(stored);
    }
    return stored;
  }

  private CompletionStage<RegistryReply> answerOnWorker(
      StoredState stored, RegistryCall call, RegistryOperation operation, Caller caller) {
    PeakMemory memory = newPeakMemory(caller.payer());
    AttemptExecutor workers = new CallWorkers(workers(caller), memory);
    return workers
        .attempt(() -> {
          caller.requirePresent();
          return session(call, operation, caller, stored, workers, memory)
              .attempt(operation.answer());
        })
        .thenCompose(reply -> reply);
  }

  /** No parsed schema outlasts an attempt, so nothing is held while the call waits. */
  private record CallWorkers(AttemptExecutor turns, PeakMemory memory) implements AttemptExecutor {
    @Override
    public void execute(Runnable task) {
      turns.execute(task);
    }

    @Override
    public <T> CompletionStage<T> attempt(Supplier<T> task) {
      return turns.attempt(() -> {
        try (memory) {
          return memory.guarded(task::get);
        }
      });
    }
  }

  MemoryBudget memory() {
    return parts.memory();
  }

  /** For the schemas that are parsed for an account. */
  PeakMemory newPeakMemory(String account) {
    return parts.memory().newPeakMemory(account);
  }

  private RegistrySession session(
      RegistryCall call,
      RegistryOperation operation,
      Caller caller,
      StoredState stored,
      AttemptExecutor workers,
      PeakMemory memory) {
    return new RegistrySession(
        call,
        new SubjectPermissions(caller.user()),
        new CallState(stored),
        writer(operation.isRepeatable()),
        workers,
        memory,
        parts.sizeMax(),
        new CallDeadline(parts.clock()));
  }

  private RegistryWriter writer(boolean repeatable) {
    return new RegistryWriter() {
      @Override
      public <R> CompletionStage<R> decide(Function<RegistryState, RegistryDecision<R>> decide) {
        TaskAttempt.throwIfAbandoned();
        return NodeRegistry.this.decide(decide, repeatable);
      }
    };
  }

  /** Users take turns, so that one with large schemas does not delay the others. */
  private AttemptExecutor workers(Caller caller) {
    return threads.of(caller.payer());
  }

  /**
   * Asks the state machine.
   *
   * @param repeatable whether the call may begin again with the next leader
   */
  private <R> CompletionStage<R> decide(
      Function<RegistryState, RegistryDecision<R>> decide, boolean repeatable) {
    CompletableFuture<CompletionStage<R>> answer = new CompletableFuture<>();
    parts
        .states()
        .tell(
            new RegistryRequest<>(
                decide,
                new ResponseCallback<>() {
                  @Override
                  public void send(CompletionStage<R> response) {
                    answer.complete(response);
                  }

                  @Override
                  public void refuse(ErrorCode error, @Nullable String message) {
                    answer.completeExceptionally(refusal(error, message, repeatable));
                  }
                }));
    return answer.thenCompose(result -> result);
  }

  private static RuntimeException refusal(
      ErrorCode error, @Nullable String message, boolean repeatable) {
    String reason = message == null ? error.name() : message;
    return repeatable && isWithoutLeader(error)
        ? new WireException(error, reason)
        : RegistryException.notStored(
            "The change was not acknowledged, but may have been stored: %s".formatted(reason));
  }
}
