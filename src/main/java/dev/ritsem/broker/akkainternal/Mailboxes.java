package dev.ritsem.broker.akkainternal;

import akka.dispatch.Mailbox;

/** Recognizes the turns of actors among the tasks that a dispatcher gives to its executor. */
public final class Mailboxes {
  private Mailboxes() {}

  public static boolean isMailbox(Runnable task) {
    return task instanceof Mailbox;
  }

  /** The last element of the path of the actor that owns a mailbox. */
  public static String actorName(Runnable mailbox) {
    return ((Mailbox) mailbox).actor().self().path().name();
  }
}
