package dev.ritsem.broker.metadata.controller;

import akka.actor.typed.Props;
import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import dev.ritsem.base.concurrent.IdleThreads;
import java.util.concurrent.ThreadFactory;

/**
 * The thread of a {@link ControllerActor}, which needs a large stack. Akka 2.8 unstashes
 * recursively until a command persists an event, so a few hundred requests that change nothing
 * would overflow an ordinary stack, just when the controller has a backlog.
 */
public final class ControllerThread extends ExecutorServiceConfigurator {
  /** With which a controller must be spawned. */
  public static final Props PROPS =
      Props.empty().withDispatcherFromConfig("ritsem.controller-dispatcher");

  /** For both of the actor's stashes. Only what has been used takes memory. */
  private static final long STACK_BYTES = 2L * ControllerActor.WAITING_MAX * 4_096;

  /** Called by Akka. */
  public ControllerThread(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory ordinary) {
    return () -> IdleThreads.of("ritsem-controller", 1, Integer.MAX_VALUE, STACK_BYTES);
  }
}
