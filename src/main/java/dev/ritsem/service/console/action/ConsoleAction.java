package dev.ritsem.service.console.action;

import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpRoute;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A row in the table of what users do in the console.
 *
 * @param name by which the pages ask whether the user may do it
 * @param work sends the requests to the brokers
 */
record ConsoleAction(String name, HttpRoute.Plan path, Permission permission, Work work) {
  /** The requests to the brokers that an action consists of, sent with the user's permissions. */
  @FunctionalInterface
  interface Work {
    CompletionStage<Outcome> run(HttpCall call, UserCluster cluster);
  }

  /**
   * What an action has done.
   *
   * @param done a sentence for the user
   * @param change what the history of changes gets; null for changes of the metadata, which are in
   *     it without the help of the console
   * @param failure why only a part is done; null if all is
   */
  record Outcome(String done, @Nullable Change change, @Nullable String failure) {
    static Outcome of(String done) {
      return new Outcome(done, null, null);
    }

    /** The outcome of an action that changes something other than the metadata. */
    static Outcome recorded(String done, String kind, String subject, String text) {
      return new Outcome(done, new Change(kind, subject, text), null);
    }

    /** The same, of which the rest could not be done. */
    Outcome butFailed(String reason) {
      return new Outcome(done, change, reason);
    }
  }

  /** A change that only the console knows of; see {@code RecordedChange}. */
  record Change(String kind, String subject, String text) {}
}
