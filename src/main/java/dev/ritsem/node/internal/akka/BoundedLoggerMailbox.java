package dev.ritsem.node.internal.akka;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.dispatch.Envelope;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.ProducesMessageQueue;
import akka.dispatch.UnboundedMailbox;
import akka.event.LoggerMessageQueueSemantics;
import akka.event.Logging;
import com.typesafe.config.Config;
import dev.ritsem.base.limit.TokenBucket;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import scala.Option;

/**
 * The mailbox of Akka's logger. Peers can cause warnings, and many of those bypass {@link
 * NodeLoggingFilter}. Each class has its own rate, so that a flood does not hide other events.
 */
public final class BoundedLoggerMailbox
    implements MailboxType, ProducesMessageQueue<BoundedLoggerMailbox.Events> {
  static final int WAITING_MAX = 1_000;

  /** Warnings and errors of one class. */
  static final int EVENTS_PER_SECOND = 10;

  static final Duration BURST = Duration.ofSeconds(10);

  /** Called by Akka. */
  public BoundedLoggerMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return new Events(SystemClock.INSTANCE);
  }

  private static final class Source {
    final TokenBucket rate = new TokenBucket(BURST);
    final AtomicLong suppressed = new AtomicLong();
  }

  /** Thread-safe; each concurrent sender can exceed a limit by one event. */
  static final class Events implements MessageQueue, LoggerMessageQueueSemantics {
    private final MessageQueue waiting = new UnboundedMailbox.MessageQueue();
    private final Clock clock;
    private final Map<String, Source> sourcesByClass = new ConcurrentHashMap<>();

    Events(Clock clock) {
      this.clock = clock;
    }

    @Override
    public void enqueue(ActorRef logger, Envelope envelope) {
      if (envelope.message() instanceof Logging.LogEvent event) {
        Source source =
            sourcesByClass.computeIfAbsent(event.logClass().getName(), name -> new Source());
        if (!admits(event, source.rate)) {
          source.suppressed.incrementAndGet();
          return;
        }
        long suppressed = source.suppressed.getAndSet(0);
        if (suppressed > 0) {
          String count = suppressed + " messages suppressed";
          waiting.enqueue(
              logger,
              envelope.copy(
                  new Logging.Warning(event.logSource(), event.logClass(), count),
                  envelope.sender()));
        }
      }
      waiting.enqueue(logger, envelope);
    }

    private boolean admits(Logging.LogEvent event, TokenBucket rate) {
      if (event.level() <= Logging.WarningLevel()) {
        long now = clock.nanoTime();
        if (rate.available(EVENTS_PER_SECOND, now) == 0) {
          return false;
        }
        rate.take(1, EVENTS_PER_SECOND, now);
      }
      return waiting.numberOfMessages() < WAITING_MAX;
    }

    @Override
    public Envelope dequeue() {
      return waiting.dequeue();
    }

    @Override
    public int numberOfMessages() {
      return waiting.numberOfMessages();
    }

    @Override
    public boolean hasMessages() {
      return waiting.hasMessages();
    }

    /** Like Akka's own mailbox, prints what the logger has left when it stops. */
    @Override
    public void cleanUp(ActorRef owner, MessageQueue deadLetters) {
      for (Envelope left = dequeue(); left != null; left = dequeue()) {
        Logging.StandardOutLogger().tell(left.message(), left.sender());
      }
    }
  }
}
