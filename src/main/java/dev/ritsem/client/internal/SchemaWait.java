package dev.ritsem.client.internal;

import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStageLogic;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.serde.SchemaPendingException;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** A stage's wait for a pending schema. Its state changes only between the stage's events. */
public final class SchemaWait {
  private final AsyncCallback<Optional<Throwable>> outcomes;
  private final Runnable resume;
  private boolean isPending;
  private @Nullable Throwable failure;

  /**
   * @param resume runs in the stage when a wait has ended, successfully or not
   */
  public SchemaWait(GraphStageLogic stage, Runnable resume) {
    this.resume = resume;
    this.outcomes = StageCallbacks.create(stage, this::onOutcome);
  }

  /** Starts to wait. The stage calls no serde while {@link #isPending}. */
  public void begin(SchemaPendingException pending) {
    isPending = true;
    Callbacks.onComplete(
        pending.ready(), (done, cause) -> outcomes.invoke(Optional.ofNullable(cause)));
  }

  private void onOutcome(Optional<Throwable> cause) {
    isPending = false;
    failure = cause.map(CompletionCause::of).orElse(null);
    resume.run();
  }

  /**
   * Whether the stage has to wait.
   *
   * @throws RuntimeException if the wait has failed. This must fail the stream, not the record
   */
  public boolean isPending() {
    if (failure != null) {
      throw failure instanceof RuntimeException cause ? cause : new KafkaException(failure);
    }
    return isPending;
  }
}
