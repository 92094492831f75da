package dev.ritsem.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.testing.RunningActors.InjectedFailure;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ConcurrentModificationException;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The log output of the simulated brokers, which goes into the trace. Actors catch and log all
 * exceptions, so this is also where the simulation learns of those that only a bug can cause.
 */
final class ProductLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private static final List<Class<?>> BUGS =
      List.of(
          Error.class,
          NullPointerException.class,
          ClassCastException.class,
          IndexOutOfBoundsException.class,
          ConcurrentModificationException.class,
          NoSuchElementException.class);

  private final Cluster cluster;
  private final Map<Logger, @Nullable Level> levelsBefore = new HashMap<>();
  private @Nullable Throwable bug;

  /** The warnings that the invariants have not seen yet. Logback would swallow their violations. */
  private final Deque<Consumer<Invariant>> warnings = new ArrayDeque<>();

  ProductLog(Cluster cluster) {
    this.cluster = cluster;
    start();
    for (String name : List.of("dev.ritsem", "akka")) {
      Logger logger = (Logger) LoggerFactory.getLogger(name);
      levelsBefore.put(logger, logger.getLevel());
      logger.setLevel(Level.INFO);
      logger.setAdditive(false);
      logger.addAppender(this);
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    Machine machine = cluster.runningMachine();
    if (machine == null) {
      // Another test has left a thread behind.
      return;
    }
    StringBuilder line =
        new StringBuilder("broker " + machine.id() + " logs: " + event.getFormattedMessage());
    Throwable cause =
        event.getThrowableProxy() instanceof ThrowableProxy proxy ? proxy.getThrowable() : null;
    for (; cause != null; cause = cause.getCause()) {
      if (isInjected(cause)) {
        return;
      }
      line.append(" <- ").append(cause);
      bug = bug == null && (isBug(cause) || isOfVoter(event, cause)) ? cause : bug;
    }
    cluster.trace().note(line.toString());
    cluster.mutation().logged(event.getFormattedMessage());
    if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
      warnings.add(invariant -> invariant.warned(machine.id(), event.getFormattedMessage()));
    }
  }

  /**
   * A replica is made to fail with a message of the wrong type. Once that has happened often, the
   * JVM throws without a text, so the line would differ between two runs of a seed.
   */
  private static boolean isInjected(Throwable failure) {
    return failure instanceof ClassCastException
        && (failure.getMessage() == null
            || failure.getMessage().contains(InjectedFailure.class.getName()));
  }

  private static boolean isBug(Throwable failure) {
    return BUGS.stream().anyMatch(type -> type.isInstance(failure));
  }

  /** A voter fails only if its disk does. */
  private static boolean isOfVoter(ILoggingEvent event, Throwable rootCause) {
    return event.getMessage().startsWith("Metadata journal")
        && rootCause.getCause() == null
        && !(rootCause instanceof IOException);
  }

  /** Fails if a broker has logged a bug, or a warning that violates an invariant. */
  void check() {
    while (!warnings.isEmpty()) {
      cluster.observer().report(warnings.remove());
    }
    if (bug != null) {
      throw new AssertionError("a broker has logged " + bug, bug);
    }
  }

  @Override
  public void close() {
    levelsBefore.forEach((logger, level) -> {
      logger.detachAppender(this);
      logger.setAdditive(true);
      logger.setLevel(level);
    });
  }
}
