package dev.ritsem.service.rest.consume;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import dev.ritsem.base.ShellWords;
import dev.ritsem.base.concurrent.Lazy;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.supervision.SupervisionTree;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The way to this node's {@link HttpConsumers}, which start with the first request. Thread-safe.
 */
public final class LocalConsumers {
  /** A forwarded request while it waits, with the longest principal and without its texts. */
  private static final long FORWARDED_BYTES = 12_000;

  /** Longer than the requests that may wait at a consumer. */
  private static final Duration ANSWER_MAX = Duration.ofMinutes(2);

  private static final Duration CLOSE_MAX = Duration.ofSeconds(2);

  private final ActorSystem<?> system;
  private final HttpConsumers.Parts parts;

  private final Lazy<ActorRef<HttpConsumers.Command>> parent;

  public LocalConsumers(ActorSystem<?> system, HttpConsumers.Parts parts) {
    this.system = system;
    this.parts = parts;
    this.parent =
        new Lazy<>(
            () -> SupervisionTree.of(system).spawn(HttpConsumers.create(parts), "http-consumers"));
  }

  /**
   * Answers a request. Errors are responses, too.
   *
   * @param delivered whether the reply to a read is a success that goes to the client. Must
   *     complete soon after the reply, because the consumer waits for it
   */
  public CompletionStage<Reply> answer(
      ConsumerCall call, RequestAccess user, CompletionStage<Boolean> delivered) {
    // The consumer keeps its creator and the user of a pattern, and a call can wait for it after
    // the connection has closed.
    RequestAccess kept = user.detached();
    return CompletableFuture.completedFuture(call)
        .thenCompose(one ->
            one.body().isEmpty() ? askLater(one, kept, delivered) : charged(one, kept, delivered))
        .exceptionally(Reply::of);
  }

  /** The same for a request of another node, which no HTTP connection pays for here. */
  public CompletionStage<Reply> answerForwarded(
      ConsumerCall call, RequestAccess user, CompletionStage<Boolean> delivered) {
    long characters =
        Stream.of(call.group(), call.instance(), call.accepted()).mapToLong(String::length).sum();
    return CompletableFuture.completedFuture(FORWARDED_BYTES + Character.BYTES * characters)
        .thenCompose(bytes ->
            new UserMemory(parts.memory())
                .during(user.account(), bytes, () -> answer(call, user, delivered)))
        .exceptionally(Reply::of);
  }

  /** A body waits for its consumer even after its client has left. */
  private CompletionStage<Reply> charged(
      ConsumerCall call, RequestAccess user, CompletionStage<Boolean> delivered) {
    return new UserMemory(parts.memory())
        .during(
            user.account(),
            (long) Character.BYTES * call.body().length(),
            () -> askLater(call, user, delivered));
  }

  private CompletionStage<Reply> askLater(
      ConsumerCall call, RequestAccess user, CompletionStage<Boolean> delivered) {
    return CompletableFuture.completedFuture(call)
        .thenComposeAsync(one -> ask(one, user, delivered), parts.threads().of(user.account()));
  }

  private CompletionStage<Reply> ask(
      ConsumerCall call, RequestAccess user, CompletionStage<Boolean> delivered) {
    if (!user.allows(AclOperation.READ, ResourceType.GROUP, call.group())) {
      throw HttpException.missingPermission(
          user, "Read", "group", ShellWords.option("--group", call.group()));
    }
    HttpConsumer.Options options =
        call.operation() == ConsumerOperation.CREATE
            ? ConsumerBody.parse(call.body()).options()
            : null;
    return AskPattern.ask(
        parent.get(),
        replyTo ->
            options == null
                ? new HttpConsumers.Request(call, user, delivered, replyTo)
                : new HttpConsumers.Create(call, options, user, replyTo),
        ANSWER_MAX,
        system.scheduler());
  }

  /** Ends all consumers. The groups remove those that cannot leave in time after their sessions. */
  public CompletionStage<Done> close() {
    ActorRef<HttpConsumers.Command> started = parent.ifCreated().orElse(null);
    return started == null
        ? CompletableFuture.completedFuture(Done.getInstance())
        : AskPattern.<HttpConsumers.Command, Done>ask(
                started, HttpConsumers.Stop::new, CLOSE_MAX, system.scheduler())
            .exceptionally(late -> Done.getInstance());
  }
}
