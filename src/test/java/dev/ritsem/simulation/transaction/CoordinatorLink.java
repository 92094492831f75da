package dev.ritsem.simulation.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.transaction.TransactionRequest;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A producer's link to its coordinator, which retries until the response is final. With the older
 * protocol a request never arrives after its timeout, because its connection is closed; nothing
 * else protects that protocol. With the newer one it may arrive at any time.
 */
final class CoordinatorLink {
  private static final int SENDS_AGAIN_MS = 400;
  private static final int BACKOFF_MS = 50;

  private final TransactionEnvironment environment;
  private final String id;
  private final ClientProcess process;
  private final boolean mayArriveLate;

  CoordinatorLink(
      TransactionEnvironment environment, String id, ClientProcess process, boolean mayArriveLate) {
    this.environment = environment;
    this.id = id;
    this.process = process;
    this.mayArriveLate = mayArriveLate;
  }

  /**
   * The coordinator's response.
   *
   * @param response null for an error
   */
  record Answer<R>(@Nullable R response, ErrorCode error) {}

  /** Sends a request to the coordinator of the producer's transactions. */
  <R> void ask(
      String what,
      Function<ResponseCallback<R>, TransactionRequest> request,
      Consumer<Answer<R>> then) {
    askAnybody(
        what,
        reply -> {
          TransactionRequest asked = request.apply(reply);
          return () -> arrive(asked);
        },
        then);
  }

  private void arrive(TransactionRequest asked) {
    SimulatedTransactionCoordinator coordinator = environment.stateLog(id).anyCoordinator();
    if (coordinator == null) {
      asked.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
    } else {
      coordinator.ask(asked);
    }
  }

  /**
   * Sends a request to any coordinator.
   *
   * @param request makes the request, and returns the action for each arrival
   */
  <R> void askAnybody(
      String what, Function<ResponseCallback<R>, Runnable> request, Consumer<Answer<R>> then) {
    new Call<>(what, request, then).send();
  }

  private final class Call<R> {
    private final String what;
    private final Function<ResponseCallback<R>, Runnable> request;
    private final Consumer<Answer<R>> then;
    private int attempts;
    private boolean isOver;

    Call(String what, Function<ResponseCallback<R>, Runnable> request, Consumer<Answer<R>> then) {
      this.what = what;
      this.request = request;
      this.then = then;
    }

    void send() {
      if (isOver) {
        return;
      }
      int number = ++attempts;
      Runnable arrival = request.apply(new Ticket(number));
      environment.carry(() -> {
        if (mayArriveLate || (!isOver && number == attempts)) {
          arrival.run();
        }
      });
      process.afterMs(SENDS_AGAIN_MS, () -> sendAgain(number));
    }

    private void sendAgain(int after) {
      if (after == attempts) {
        send();
      }
    }

    private void answer(int number, Answer<R> answer) {
      environment.carry(() -> process.run(() -> answered(number, answer)));
    }

    private void answered(int number, Answer<R> answer) {
      if (isOver) {
        return;
      }
      switch (answer.error()) {
        case NOT_COORDINATOR,
            COORDINATOR_NOT_AVAILABLE,
            COORDINATOR_LOAD_IN_PROGRESS,
            CONCURRENT_TRANSACTIONS,
            REQUEST_TIMED_OUT,
            NOT_LEADER_OR_FOLLOWER,
            NOT_ENOUGH_REPLICAS,
            NETWORK_EXCEPTION,
            UNSTABLE_OFFSET_COMMIT ->
            process.afterMs(
                BACKOFF_MS + environment.random.nextInt(BACKOFF_MS), () -> sendAgain(number));
        default -> {
          isOver = true;
          environment.trace.note(
              what + ": " + (answer.response() == null ? answer.error() : answer.response()));
          then.accept(answer);
        }
      }
    }

    private final class Ticket implements ResponseCallback<R> {
      private final int number;

      Ticket(int number) {
        this.number = number;
      }

      @Override
      public void send(R response) {
        answer(number, new Answer<>(response, ErrorCode.NONE));
      }

      @Override
      public void refuse(ErrorCode error, @Nullable String message) {
        answer(number, new Answer<>(null, error));
      }
    }
  }
}
