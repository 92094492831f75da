package dev.ritsem.examples.cart;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.SupervisorStrategy;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.pattern.StatusReply;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandlerWithReply;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehaviorWithEnforcedReplies;
import akka.persistence.typed.javadsl.ReplyEffect;
import akka.persistence.typed.javadsl.RetentionCriteria;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** One customer's shopping cart. This is plain Akka: only shopping-cart.conf mentions Ritsem. */
final class Cart
    extends EventSourcedBehaviorWithEnforcedReplies<Cart.Command, Cart.Event, Cart.Contents> {
  static final EntityTypeKey<Command> TYPE = EntityTypeKey.create(Command.class, "Cart");

  /** Marks the types that Akka serializes as JSON. */
  interface Json {}

  sealed interface Command extends Json {}

  record Add(String item, int quantity, ActorRef<StatusReply<Contents>> replyTo)
      implements Command {}

  record CheckOut(ActorRef<StatusReply<Done>> replyTo) implements Command {}

  sealed interface Event extends Json {}

  record Added(String item, int quantity) implements Event {}

  record CheckedOut(Map<String, Integer> items) implements Event {}

  record Contents(Map<String, Integer> items) implements Json {
    Contents plus(Added added) {
      var next = new TreeMap<>(items);
      next.merge(added.item(), added.quantity(), Integer::sum);
      return new Contents(next);
    }
  }

  Cart(String customer) {
    // After a failed write, the cart restarts and recovers whatever the journal has stored.
    super(
        PersistenceId.of(TYPE.name(), customer),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(5), 0.2));
  }

  @Override
  public Contents emptyState() {
    return new Contents(Map.of());
  }

  @Override
  public CommandHandlerWithReply<Command, Event, Contents> commandHandler() {
    return newCommandHandlerWithReplyBuilder()
        .forAnyState()
        .onCommand(Add.class, this::add)
        .onCommand(CheckOut.class, this::checkOut)
        .build();
  }

  private ReplyEffect<Event, Contents> add(Add command) {
    if (command.quantity() < 1) {
      return Effect().reply(command.replyTo(), StatusReply.error("The quantity must be positive"));
    }
    return Effect()
        .persist(new Added(command.item(), command.quantity()))
        .thenReply(command.replyTo(), StatusReply::success);
  }

  private ReplyEffect<Event, Contents> checkOut(Contents contents, CheckOut command) {
    if (contents.items().isEmpty()) {
      return Effect().reply(command.replyTo(), StatusReply.error("The cart is empty"));
    }
    return Effect()
        .persist(new CheckedOut(contents.items()))
        .thenReply(command.replyTo(), emptied -> StatusReply.ack());
  }

  @Override
  public EventHandler<Contents, Event> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onEvent(Added.class, Contents::plus)
        .onEvent(CheckedOut.class, checkedOut -> emptyState())
        .build();
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(100, 2);
  }
}
