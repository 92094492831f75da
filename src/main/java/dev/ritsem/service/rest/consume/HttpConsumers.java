package dev.ritsem.service.rest.consume;

import akka.Done;
import akka.actor.ActorPath;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PreRestart;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.UserLimit;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.supervision.Supervised;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * The parent of a node's HTTP consumers: creates them, finds them by name, and ends unused ones.
 */
public final class HttpConsumers extends AbstractBehavior<HttpConsumers.Command> {
  /** The code that clients of REST proxies know. */
  public static final int UNKNOWN_CONSUMER = 40_403;

  private static final int CONSUMER_EXISTS = 40_902;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;

  private static final Duration IDLE = Duration.ofMinutes(5);
  private static final int CONSUMERS_MAX = 1_000;
  private static final int CONSUMERS_OF_USER_MAX = 100;

  /** The length limit for the names of a consumer and its group, which this node keeps. */
  private static final int NAME_CHARACTERS_MAX = 1_000;

  /** A consumer with its group member, and without topics. */
  private static final long CONSUMER_BYTES = 32_768;

  /** What each character of a subscription or assignment grows to in the consumer. */
  private static final long BYTES_PER_CHARACTER = 12;

  sealed interface Command {}

  /** A request of a user who may read the group; see {@link LocalConsumers#answer}. */
  record Request(
      ConsumerCall call,
      RequestAccess user,
      CompletionStage<Boolean> delivered,
      ActorRef<Reply> replyTo)
      implements Command {}

  /** Creates a consumer for a user who may read the group. */
  record Create(
      ConsumerCall call, HttpConsumer.Options options, RequestAccess user, ActorRef<Reply> replyTo)
      implements Command {}

  /** Ends all consumers, so that others of their groups get the partitions soon. */
  record Stop(ActorRef<Done> replyTo) implements Command {}

  private record Unused(Key key) implements Command {}

  /** The budget has taken back a claim of some consumer. */
  private record MemoryLost() implements Command {}

  /** What consumers use. */
  public record Parts(
      HttpConsumer.Parts consumers,
      MemoryBudget memory,
      Clock clock,
      PatternThread patterns,
      UserThreads threads) {}

  private record Key(String group, String name) {
    static Key of(ConsumerCall call) {
      return new Key(call.group(), call.instance());
    }
  }

  /**
   * A consumer and its creator.
   *
   * @param owner may use it, from any address
   * @param account has its place and its memory
   */
  private record Entry(
      Key key,
      KafkaPrincipal owner,
      String account,
      HttpConsumer consumer,
      ActorRef<HttpConsumerActor.Command> actor,
      SharedBudget<String>.Claim memory) {
    boolean hasLostMemory() {
      return memory.isLost() || consumer.hasLostMemory();
    }
  }

  /** A consumer that has given up its name, and keeps its place and its memory until it ends. */
  private record Closing(Entry entry, ActorRef<Reply> replyTo) {}

  private final Parts parts;
  private final TimerScheduler<Command> timers;
  private final Map<Key, Entry> consumers = new HashMap<>();
  private final Map<ActorPath, Closing> closing = new HashMap<>();
  private final UserLimit limit = new UserLimit("consumers", CONSUMERS_MAX, CONSUMERS_OF_USER_MAX);

  /** Waits for the end of the last child; null before {@link Stop}. */
  private @Nullable ActorRef<Done> stopping;

  static Behavior<Command> create(Parts parts) {
    return Supervised.restarting(
        "http-consumers",
        Behaviors.setup(
            context -> Behaviors.withTimers(timers -> new HttpConsumers(context, timers, parts))));
  }

  private HttpConsumers(
      ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    this.timers = timers;
    this.parts = parts;
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Create.class, this::onCreate)
        .onMessage(Request.class, this::onRequest)
        .onMessage(Unused.class, this::onUnused)
        .onMessage(MemoryLost.class, lost -> onMemoryLost())
        .onMessage(Stop.class, this::onStop)
        .onSignal(Terminated.class, this::onTerminated)
        .onSignal(PreRestart.class, signal -> releaseAll())
        .build();
  }

  private Behavior<Command> onCreate(Create create) {
    Key key = Key.of(create.call());
    String account = create.user().account();
    try {
      check(key, account);
    } catch (HttpException refusal) {
      create.replyTo().tell(Reply.of(refusal));
      return this;
    }
    HttpConsumer consumer =
        new HttpConsumer(
            key.group(), create.options(), parts.consumers(), create.user(), claim(account, 0));
    ActorRef<HttpConsumerActor.Command> actor =
        getContext()
            .spawnAnonymous(
                HttpConsumerActor.create(
                    new ConsumerRequests(consumer, parts), parts.threads().of(account)));
    getContext().watch(actor);
    KafkaPrincipal owner = create.user().request().principal();
    consumers.put(
        key, new Entry(key, owner, account, consumer, actor, claim(account, bytesOf(consumer))));
    limit.add(account);
    timers.startSingleTimer(new Unused(key), IDLE);
    create.replyTo().tell(Reply.of(HttpReply.json(Map.of())));
    return this;
  }

  /** The charge of a consumer without topics. */
  private static long bytesOf(HttpConsumer consumer) {
    return CONSUMER_BYTES + (consumer.options().withSchemas() ? SchemaDecoder.READER_BYTES_MAX : 0);
  }

  private SharedBudget<String>.Claim claim(String account, long bytes) {
    ActorRef<Command> self = getContext().getSelf();
    return parts.memory().transients().claim(account, bytes, () -> self.tell(new MemoryLost()));
  }

  private void check(Key key, String account) {
    if (key.group().length() + key.name().length() > NAME_CHARACTERS_MAX) {
      throw HttpException.badRequest(
          String.format(
              Locale.ROOT,
              "consumer and group names must not exceed %,d characters",
              NAME_CHARACTERS_MAX));
    }
    limit.checkRoom(account);
    if (consumers.containsKey(key)) {
      throw new HttpException(
          CONFLICT,
          CONSUMER_EXISTS,
          "Group %s already has a consumer named %s".formatted(key.group(), key.name()));
    }
  }

  private Behavior<Command> onRequest(Request request) {
    Key key = Key.of(request.call());
    Entry entry = consumers.get(key);
    if (entry == null || !entry.owner().equals(request.user().request().principal())) {
      request
          .replyTo()
          .tell(
              Reply.of(
                  new HttpException(
                      NOT_FOUND,
                      UNKNOWN_CONSUMER,
                      "Consumer instance not found: group %s has no consumer %s; consumers expire after five minutes of inactivity"
                          .formatted(key.group(), key.name()))));
    } else if (request.call().operation() == ConsumerOperation.DELETE) {
      close(key, request.replyTo());
    } else {
      charge(entry, request.call());
      timers.startSingleTimer(new Unused(key), IDLE);
      entry
          .actor()
          .tell(
              new HttpConsumerActor.Request(
                  request.call(), request.user(), request.delivered(), request.replyTo()));
    }
    return this;
  }

  private static void charge(Entry entry, ConsumerCall call) {
    boolean subscribes =
        call.operation() == ConsumerOperation.SUBSCRIBE
            || call.operation() == ConsumerOperation.ASSIGN;
    if (subscribes && !entry.memory().isLost()) {
      // A refused request leaves the earlier subscription in place.
      long bytes = bytesOf(entry.consumer()) + BYTES_PER_CHARACTER * call.body().length();
      entry.memory().add(Math.max(0, bytes - entry.memory().amount()));
    }
  }

  private Behavior<Command> onMemoryLost() {
    // They must not keep their partitions while their requests and a last commit wait.
    entries().filter(Entry::hasLostMemory).forEach(entry -> entry.consumer().abort());
    closeAll(entry -> entry.consumer().isAborted());
    return this;
  }

  private Stream<Entry> entries() {
    return Stream.concat(
        consumers.values().stream(), closing.values().stream().map(Closing::entry));
  }

  private Behavior<Command> releaseAll() {
    entries().forEach(entry -> entry.memory().release());
    return this;
  }

  private Behavior<Command> onUnused(Unused unused) {
    close(unused.key(), getContext().getSystem().ignoreRef());
    return this;
  }

  private Behavior<Command> onStop(Stop stop) {
    stopping = stop.replyTo();
    closeAll(entry -> true);
    return stopIfEmpty();
  }

  /** The owner of a consumer that has failed is told that it is unknown, and creates another. */
  private Behavior<Command> onTerminated(Terminated ended) {
    ActorPath path = ended.getRef().path();
    closeAll(entry -> entry.actor().path().equals(path));
    Closing closed = closing.remove(path);
    if (closed != null) {
      limit.remove(closed.entry().account());
      closed.entry().memory().release();
      // Only now, so that the client finds room for its next consumer.
      closed.replyTo().tell(Reply.noContent());
    }
    return stopIfEmpty();
  }

  private Behavior<Command> stopIfEmpty() {
    if (stopping == null || !getContext().getChildren().isEmpty()) {
      return this;
    }
    stopping.tell(Done.getInstance());
    return Behaviors.stopped();
  }

  private void closeAll(Predicate<Entry> condition) {
    for (Entry entry : consumers.values().stream().filter(condition).toList()) {
      close(entry.key(), getContext().getSystem().ignoreRef());
    }
  }

  private void close(Key key, ActorRef<Reply> replyTo) {
    Entry entry = Objects.requireNonNull(consumers.remove(key));
    timers.cancel(new Unused(key));
    closing.put(entry.actor().path(), new Closing(entry, replyTo));
    entry.actor().tell(new HttpConsumerActor.Close());
  }
}
