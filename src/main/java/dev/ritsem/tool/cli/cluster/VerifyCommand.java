package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterVerification;
import dev.ritsem.client.internal.diagnostics.ClusterVerification.Damage;
import dev.ritsem.client.internal.diagnostics.ClusterVerification.Result;
import dev.ritsem.client.internal.diagnostics.Quantities;
import dev.ritsem.client.internal.diagnostics.SuspectLogs;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.Progress;
import dev.ritsem.wire.calls.VerificationStatus;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Verifies the records of all replicas, and of the remote storage, now. */
@Command(
    name = "verify",
    description = "Check all replicas and tiered segments for corruption, and report the repairs.",
    footer = {
      "",
      "Each node reads one log at a time, as fast as its disk allows, and repairs what it finds.",
      "The replicas of each partition are then compared, and a majority repairs any difference.",
      "Verification continues if you interrupt the command; run it again to follow the progress.",
      "Requires the Alter ACL on the cluster.",
      "",
      "Examples:",
      "  ritsem verify           all topics",
      "  ritsem verify orders",
      "",
      "Exit codes: 0 no damage remains; 1 damage remains, or some data could not be verified;",
      "5 no broker responded."
    })
public final class VerifyCommand extends DiagnosticCommand {

  @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "A topic (default: all).")
  private @Nullable String topic;

  @Option(
      names = "--repair-wait",
      paramLabel = "SECONDS",
      description = "How long to wait for repairs after the last log was read (default: 10).")
  private int repairWaitS = 10;

  @Override
  protected int run(ClusterSession cluster) {
    ClusterState state = cluster.state();
    if (topic != null && !state.topics().containsKey(topic)) {
      throw new ToolException(
          ExitCode.FAILED,
          "there is no topic named '%s', or you are not authorized to see it".formatted(topic));
    }
    ClusterVerification verification = cluster.operations().verification(state, topic);
    follow(verification);
    Result result = result(cluster, verification);
    for (long polls = Duration.ofSeconds(repairWaitS).dividedBy(ClusterVerification.INTERVAL);
        polls > 0 && result.isDamaged();
        polls--) {
      poll(verification);
      result = result(cluster, verification);
    }
    if (printsTable()) {
      show(result);
    } else {
      print(result);
    }
    return result.isDamaged() || !result.unverified().isEmpty() ? ExitCode.FAILED : ExitCode.OK;
  }

  private static void poll(ClusterVerification verification) {
    verification.poll();
    AnnouncedWait.pause(ClusterVerification.INTERVAL);
  }

  private void follow(ClusterVerification verification) {
    while (!verification.hasStarted()) {
      poll(verification);
    }
    try (Progress progress =
        Progress.of(connection().err(), "verified", verification.totalBytes())) {
      long shown = 0;
      while (true) {
        boolean done = verification.isDone();
        long verified = verification.verifiedBytes();
        progress.add(0, verified - shown);
        shown = verified;
        if (done) {
          progress.finish("Read " + Quantities.bytes(verified));
          return;
        }
        poll(verification);
      }
    }
  }

  private static Result result(ClusterSession cluster, ClusterVerification verification) {
    ClusterState state = cluster.state();
    return verification.result(state, cluster.await(cluster.monitor().suspectLogs(state)).keySet());
  }

  private void show(Result result) {
    for (Damage one : result.damage()) {
      out()
          .printf(
              "%s %s: %s%n",
              one.partition(),
              ClusterVerification.place(one.node(), one.remote()),
              one.remaining().isEmpty()
                  ? "damaged %s, repaired".formatted(SuspectLogs.offsets(one.found()))
                  : "damaged %s, NOT repaired".formatted(SuspectLogs.offsets(one.remaining())));
    }
    for (ClusterVerification.Rebuilt one : result.rebuilt()) {
      out()
          .printf(
              "%s on node %s: damaged index or snapshot files (%s), rebuilt from the records%n",
              one.partition(), one.node(), one.files());
    }
    for (VerificationStatus.Comparison one : result.differences()) {
      for (int node : one.differing()) {
        out()
            .printf(
                "%s on node %s: the records differ from another replica's, %s%n",
                one.partition(), node, one.remains() ? "NOT repaired" : "repaired");
      }
    }
    result
        .suspect()
        .forEach(name ->
            out()
                .printf(
                    "%s is not intact: '%s' has the details%n",
                    name, Launcher.commandLine("health", name)));
    result.unverified().forEach(reason -> out().printf("Not verified: %s%n", reason));
    out().println(summary(result));
    out().flush();
  }

  private static String summary(Result result) {
    if (result.isDamaged()) {
      return "Damage remains.";
    }
    if (!result.unverified().isEmpty()) {
      return "The result is partial: unverified data may be damaged.";
    }
    return result.damage().isEmpty() && result.rebuilt().isEmpty() && result.differences().isEmpty()
        ? "No damage was found."
        : "All damage was repaired. Check the affected disks.";
  }
}
