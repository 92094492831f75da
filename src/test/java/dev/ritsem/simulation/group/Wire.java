package dev.ritsem.simulation.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.simulation.group.Ticket.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A client's connection to brokers, like TCP: in order, or broken. Requests in flight may or may
 * not have arrived when it breaks, so a repeated request may be the second one. Sometimes a request
 * arrives twice.
 */
final class Wire {
  private static final int QUICK_US = 2_000;
  private static final int SLOW_US = 150_000;
  private static final int ONE_IN_SLOW = 25;
  private static final int NOTICED_MS = 50;
  private static final int BREAKS_WITHIN_MS = 300;

  private final GroupEnvironment environment;
  private final GroupClient client;
  private final List<Call<?>> calls = new ArrayList<>();
  private int connection;
  private long arrivesThereUs;
  private long arrivesBackUs;

  Wire(GroupEnvironment environment, GroupClient client) {
    this.environment = environment;
    this.client = client;
  }

  /** A request that has no answer yet. */
  private final class Call<R> {
    private final int broker;
    private final String what;
    private final Function<ResponseCallback<R>, GroupRequest> request;
    private final Consumer<Answer<R>> then;
    private final Runnable lost;
    private final int over = connection;
    private boolean isUnderWay = true;

    Call(
        int broker,
        String what,
        Function<ResponseCallback<R>, GroupRequest> request,
        Consumer<Answer<R>> then,
        Runnable lost) {
      this.broker = broker;
      this.what = what;
      this.request = request;
      this.then = then;
      this.lost = lost;
    }

    void arrive() {
      if (!isUnderWay) {
        return;
      }
      isUnderWay = false;
      SimulatedGroupCoordinator coordinator = environment.coordinatorAt(broker);
      if (environment.isDown(broker)) {
        breakDown();
      } else if (coordinator == null) {
        answered(new Answer<>(null, ErrorCode.NOT_COORDINATOR, -1));
      } else {
        coordinator.ask(what, request, this::answered);
        if (environment.happens(environment.injected().doubledRequests())) {
          coordinator.ask(what + " (again)", request, answer -> {});
        }
      }
    }

    private void answered(Answer<R> answer) {
      arrivesBackUs = Math.max(arrivesBackUs + 1, environment.scheduler.nowUs() + delayUs());
      environment.scheduler.afterUs(
          arrivesBackUs - environment.scheduler.nowUs(),
          () -> {
            if (over == connection && calls.remove(this)) {
              client.run(() -> then.accept(answer));
            }
          });
    }
  }

  /**
   * @param limitMs when the client gives the connection up
   * @param lost what the client does if it breaks before an answer came
   */
  <R> void ask(
      int broker,
      String what,
      long limitMs,
      Function<ResponseCallback<R>, GroupRequest> request,
      Consumer<Answer<R>> then,
      Runnable lost) {
    Call<R> call = new Call<>(broker, client.name() + " " + what, request, then, lost);
    calls.add(call);
    arrivesThereUs = Math.max(arrivesThereUs + 1, environment.scheduler.nowUs() + delayUs());
    environment.scheduler.afterUs(arrivesThereUs - environment.scheduler.nowUs(), call::arrive);
    int sentOver = connection;
    if (environment.happens(environment.injected().brokenConnections())) {
      environment.scheduler.afterMs(
          environment.random.nextInt(BREAKS_WITHIN_MS),
          () -> {
            if (sentOver == connection) {
              breakDown();
            }
          });
    }
    environment.scheduler.afterMs(
        limitMs,
        () -> {
          if (sentOver == connection && calls.contains(call)) {
            breakDown();
          }
        });
  }

  /** The connection is closed; requests in flight may still arrive. */
  void breakDown() {
    List<Call<?>> open = List.copyOf(calls);
    calls.clear();
    connection++;
    for (Call<?> call : open) {
      if (call.isUnderWay && environment.random.nextBoolean()) {
        call.arrive();
      }
      call.isUnderWay = false;
    }
    for (Call<?> call : open) {
      environment.scheduler.afterMs(
          environment.random.nextInt(NOTICED_MS), () -> client.run(call.lost));
    }
  }

  private int delayUs() {
    return 50
        + environment.random.nextInt(
            environment.random.nextInt(ONE_IN_SLOW) == 0 ? SLOW_US : QUICK_US);
  }
}
