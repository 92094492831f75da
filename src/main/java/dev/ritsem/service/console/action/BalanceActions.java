package dev.ritsem.service.console.action;

import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.service.console.action.ConsoleAction.Outcome;
import dev.ritsem.wire.calls.BalancerCommand;
import dev.ritsem.wire.calls.BalancerCommand.Command;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclOperation;

/** What users have the balancer do. */
final class BalanceActions {
  private BalanceActions() {}

  static List<ConsoleAction> all() {
    return List.of(
        new ConsoleAction(
            "balance",
            HttpRoute.change(
                    HttpMethod.POST,
                    "/api/balance/{command}",
                    "Controls the balancer: now, pause or resume.",
                    0)
                .needs(AclOperation.ALTER),
            Permission.onCluster(AclOperation.ALTER),
            BalanceActions::control));
  }

  private static CompletionStage<Outcome> control(HttpCall call, UserCluster cluster) {
    String name = call.part("command");
    Command command =
        switch (name) {
          case "now" -> Command.START;
          case "pause" -> Command.PAUSE;
          case "resume" -> Command.RESUME;
          default -> throw HttpException.notFound("command " + name);
        };
    String done =
        switch (command) {
          case START -> "Rebalancing started.";
          case PAUSE -> "Balancer paused.";
          default -> "Balancer resumed.";
        };
    return cluster
        .operations()
        .controlBalancer(new BalancerCommand(command, List.of()))
        .thenApply(sent -> Outcome.recorded(done, "balancer", "cluster", name));
  }
}
