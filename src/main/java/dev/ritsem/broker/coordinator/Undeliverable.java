package dev.ritsem.broker.coordinator;

import akka.actor.DeadLetterSuppression;

/** A message whose sender expects a reply: the sender is notified if it is not delivered. */
interface Undeliverable extends DeadLetterSuppression {
  /** The recipient stopped before it handled the message. Called on any thread. */
  void undelivered();
}
