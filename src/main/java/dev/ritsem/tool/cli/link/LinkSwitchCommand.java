package dev.ritsem.tool.cli.link;

import dev.ritsem.client.admin.LinkBacklog;
import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.Plural;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Promotes a link once it has everything of a source that no longer changes. */
@Command(
    name = "switch",
    description = {
      "Move the service to this cluster without losing a record.",
      "Waits until the source no longer changes and everything is copied, and then promotes the link.",
      "The command cannot keep clients from writing to the source again: stop them first, or pass --fence."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem link switch east --dry-run",
      "  ritsem link switch east --fence ./close-client-port.sh"
    })
final class LinkSwitchCommand extends NamedLinkCommand {
  /** Between two readings of the source. Writes that were in flight at the fence end meanwhile. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  @Option(
      names = "--fence",
      paramLabel = "PROGRAM",
      description =
          "A program that cuts the source off from its clients, but not from the link. It must exit with 0.")
  private @Nullable Path fence;

  @Option(
      names = "--dry-run",
      description = "Show what is left to copy. Do not fence and do not promote.")
  private boolean dryRun;

  @Option(
      names = "--verify",
      description =
          "Compare all records with the source before the fence, and the newer ones after it. Do not promote if they differ.")
  private boolean verifies;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "How long to wait for the source and the copy (default: 120).")
  private int waitSeconds = 120;

  @Override
  protected int run(ClusterSession cluster) {
    if (LinkStatus.require(cluster, name()).state() == LinkDescription.State.PROMOTED) {
      return report("Link %s is promoted already.".formatted(name()), "promoted");
    }
    LinkBacklog before = await(cluster, backlog -> true);
    LinkVerification verification = new LinkVerification(cluster, name());
    verify(cluster, verification);
    if (dryRun) {
      return report(
          "The switch is possible. Left to copy: %s in %s."
              .formatted(
                  Plural.of(before.lagRecords(), "offset"),
                  Plural.of(before.partitions(), "partition")),
          json(before, "possible"));
    }
    if (fence != null) {
      runFence(fence);
    }
    // Both equal readings must follow the fence.
    var _ = await(cluster, backlog -> true);
    AnnouncedWait.pause(PAUSE);
    LinkBacklog last = await(cluster, LinkBacklog::isEmpty);
    if (verifies) {
      verify(cluster, verification);
      requireUnchanged(await(cluster, backlog -> true));
    }
    cluster.request(admin -> admin.promoteLink(name()));
    return report(
        "Switched link %s. The source no longer changes and has no open transaction, all %s have reached its end offsets, and the offsets of %s are copied. Point the clients at this cluster."
            .formatted(
                name(),
                Plural.of(last.partitions(), "partition"),
                Plural.of(last.groups(), "group")),
        json(last, "promoted"));
  }

  private void verify(ClusterSession cluster, LinkVerification verification) {
    if (verifies) {
      verification.proceed();
      verification.differences().forEach(cluster::notice);
      if (!verification.differences().isEmpty()) {
        throw notPromoted("it is not known to equal its source");
      }
      cluster.notice(verification.summary());
    }
  }

  private void requireUnchanged(LinkBacklog backlog) {
    if (!backlog.isEmpty()) {
      throw notPromoted(obstacle(backlog));
    }
  }

  private LinkBacklog await(ClusterSession cluster, Predicate<LinkBacklog> isDone) {
    long endNanos = System.nanoTime() + Duration.ofSeconds(waitSeconds).toNanos();
    String shown = "";
    while (true) {
      String obstacle;
      try {
        LinkBacklog backlog = cluster.request(admin -> admin.compareLink(name()));
        if (!backlog.problems().isEmpty()) {
          backlog.problems().forEach(cluster::notice);
          throw notPromoted("it cannot copy everything");
        }
        if (isDone.test(backlog)) {
          return backlog;
        }
        obstacle = obstacle(backlog);
      } catch (RetriableException e) {
        obstacle = "the source cannot be compared: " + e.getMessage();
      }
      if (System.nanoTime() - endNanos > 0) {
        throw notPromoted(obstacle);
      }
      if (!obstacle.equals(shown)) {
        cluster.notice("Waiting, because %s.".formatted(obstacle));
        shown = obstacle;
      }
      AnnouncedWait.pause(PAUSE);
    }
  }

  private static String obstacle(LinkBacklog backlog) {
    if (!backlog.isUnchanged()) {
      return "clients still write to the source, or commit offsets there";
    }
    return backlog.unsettled() > 0
        ? "the source has open transactions or unreplicated records"
        : "%s must catch up, by %s"
            .formatted(
                Plural.of(backlog.behindPartitions(), "partition"),
                Plural.of(backlog.lagRecords(), "offset"));
  }

  private ToolException notPromoted(String why) {
    return new ToolException(
        ExitCode.FAILED,
        "the link is not promoted, because %s. Repeat the command, or let the clients use the source again"
            .formatted(why));
  }

  private void runFence(Path program) {
    try {
      Process process =
          new ProcessBuilder(program.toAbsolutePath().toString()).redirectErrorStream(true).start();
      process.getOutputStream().close();
      try (BufferedReader output = process.inputReader()) {
        output.lines().forEach(err()::println);
      }
      if (process.waitFor() != 0) {
        throw notPromoted("%s has exited with %s".formatted(program, process.exitValue()));
      }
    } catch (IOException e) {
      throw new ToolException(
          ExitCode.USAGE, "cannot run %s: %s".formatted(program, e.getMessage()), e);
    } catch (InterruptedException e) {
      throw ToolException.interrupted(e);
    }
  }

  private JsonObject json(LinkBacklog backlog, String result) {
    return new JsonObject()
        .with("link", name())
        .with("result", result)
        .with("partitions", backlog.partitions())
        .with("groups", backlog.groups())
        .with("lagRecords", backlog.lagRecords());
  }
}
