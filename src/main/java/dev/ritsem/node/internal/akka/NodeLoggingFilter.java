package dev.ritsem.node.internal.akka;

import akka.actor.ActorSystem;
import akka.event.EventStream;
import akka.event.LogMarker;
import akka.event.slf4j.Slf4jLoggingFilter;
import akka.serialization.Serialization;

/** Leaves out Akka's warning about each message type that has a {@link GuardedSerializer}. */
public final class NodeLoggingFilter extends Slf4jLoggingFilter {
  /** Called by Akka. */
  public NodeLoggingFilter(ActorSystem.Settings settings, EventStream events) {
    super(settings, events);
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource) {
    return !isSerialization(logSource) && super.isWarningEnabled(logClass, logSource);
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource, LogMarker marker) {
    return !isSerialization(logSource) && super.isWarningEnabled(logClass, logSource, marker);
  }

  private static boolean isSerialization(String logSource) {
    return logSource.startsWith(Serialization.class.getName() + "(");
  }
}
