package dev.ritsem.client;

import akka.Done;
import akka.NotUsed;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import dev.ritsem.base.concurrent.CompletionCause;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A sink and a flow that send the acknowledgements of a {@link Consumer#shareSource}, many with
 * each request.
 *
 * <p>An acknowledgement that fails does not fail the stream: it came too late, or the connection to
 * the leader was lost, and the record is delivered again. The results of the flow say which.
 */
public final class Acknowledger {
  /** Most acknowledgements that wait for their confirmation. */
  private static final int UNCONFIRMED_MAX = 4_096;

  private Acknowledger() {}

  /**
   * The outcome of an acknowledgement.
   *
   * @param failure the exception of {@link Acknowledgement#send}; empty if it has taken effect
   */
  public record Result(Acknowledgement acknowledgement, Optional<Throwable> failure) {}

  /** A sink that sends acknowledgements; its materialized value completes after their outcome. */
  public static Sink<Acknowledgement, CompletionStage<Done>> sink() {
    return flow().toMat(Sink.ignore(), Keep.right());
  }

  /** A flow that sends acknowledgements, and emits the outcome of each, in order. */
  public static Flow<Acknowledgement, Result, NotUsed> flow() {
    return Flow.<Acknowledgement>create()
        .mapAsync(
            UNCONFIRMED_MAX,
            acknowledgement ->
                acknowledgement
                    .send()
                    .handle((done, failure) ->
                        new Result(
                            acknowledgement,
                            Optional.ofNullable(failure).map(CompletionCause::of))));
  }
}
