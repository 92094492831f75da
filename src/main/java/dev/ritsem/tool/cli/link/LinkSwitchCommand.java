package dev.ritsem.tool.cli.link;

import dev.ritsem.client.admin.LinkBacklog;
import dev.ritsem.client.admin.LinkBacklog.Fence;
import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.Plural;
import dev.ritsem.wire.calls.LinkConfigs;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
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
      "A Ritsem source is fenced first. Apache Kafka cannot be: stop its clients, or pass --fence."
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

  /** The source confirms its own fence, so no pause is needed for writes in flight. */
  private static final Duration SHORT_PAUSE = Duration.ofMillis(100);

  @Option(
      names = "--fence",
      paramLabel = "PROGRAM",
      description =
          "A program that cuts the source off from its clients, but not from the link. It must exit with 0. It replaces the fence of a Ritsem source.")
  private @Nullable Path fence;

  @Option(
      names = "--dry-run",
      description = "Show what is left to copy. Do not fence and do not promote.")
  private boolean dryRun;

  @Option(
      names = "--cancel",
      description = "Only lift the fence that an interrupted switch has left at a Ritsem source.")
  private boolean cancels;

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
    LinkDescription link = LinkStatus.require(cluster, name());
    if (link.state() == LinkDescription.State.PROMOTED) {
      // A failover of the controller can have cut the promotion short.
      cluster.request(admin -> admin.promoteLink(name()));
      return report("Link %s is promoted already.".formatted(name()), "promoted");
    }
    if (cancels) {
      cluster.request(admin -> admin.unfenceLinkSource(name()));
      return report("Link %s does not fence its source.".formatted(name()), "cancelled");
    }
    LinkBacklog before = await(cluster, PAUSE, backlog -> true);
    before.notices().forEach(cluster::notice);
    LinkVerification verification = new LinkVerification(cluster, name());
    verify(cluster, verification);
    // A link with a prefix is a rehearsal, which must not stop production.
    boolean fencesSource =
        fence == null && before.fence() != Fence.UNSUPPORTED && link.link().prefix().isEmpty();
    if (before.fence() == Fence.FOREIGN && link.link().prefix().isEmpty()) {
      throw new ToolException(
          ExitCode.FAILED,
          "the link is not promoted, because another cluster has the service: the source's topics are its mirrors, or are fenced for it (%s). Copy from that cluster"
              .formatted(LinkConfigs.FENCED));
    }
    if (dryRun) {
      return report(
          "The switch is possible%s. Left to copy: %s in %s."
              .formatted(
                  fencesSource ? ", and will fence the source" : "",
                  Plural.of(before.lagRecords(), "offset"),
                  Plural.of(before.partitions(), "partition")),
          json(before, "possible"));
    }
    LinkBacklog last =
        fencesSource ? drainBehindFence(cluster, verification) : drain(cluster, verification);
    cluster.request(admin -> admin.promoteLink(name()));
    return report(
        "Switched link %s. The source %s and has no open transaction, and the records of %s and the offsets of %s are copied completely. Point the clients at this cluster."
            .formatted(
                name(),
                fencesSource ? "is fenced" : "no longer changes",
                Plural.of(last.partitions(), "partition"),
                Plural.of(last.groups(), "group")),
        json(last, "promoted"));
  }

  private LinkBacklog drain(ClusterSession cluster, LinkVerification verification) {
    if (fence != null) {
      runFence(fence);
    }
    // Both equal readings must follow the fence.
    var _ = await(cluster, PAUSE, backlog -> true);
    AnnouncedWait.pause(PAUSE);
    return verified(cluster, verification, await(cluster, PAUSE, LinkBacklog::isEmpty));
  }

  /** Lifts the fence if it gives up. */
  private LinkBacklog drainBehindFence(ClusterSession cluster, LinkVerification verification) {
    cluster.notice(
        "Fencing the source. If this command is interrupted, repeat it or run '%s --cancel'."
            .formatted(command("switch")));
    try {
      cluster.request(admin -> admin.fenceLinkSource(name()));
      return verified(
          cluster, verification, await(cluster, SHORT_PAUSE, backlog -> isFinal(cluster, backlog)));
    } catch (ToolException | KafkaException e) {
      liftFence(cluster);
      throw e;
    }
  }

  /** The source may have got a topic since the fence. */
  private boolean isFinal(ClusterSession cluster, LinkBacklog backlog) {
    if (backlog.fence() != Fence.CLOSED && backlog.partitions() > 0) {
      cluster.request(admin -> admin.fenceLinkSource(name()));
      return false;
    }
    return backlog.isEmpty();
  }

  private void liftFence(ClusterSession cluster) {
    try {
      cluster.request(admin -> admin.unfenceLinkSource(name()));
      cluster.notice("The fence is lifted.");
    } catch (ToolException | KafkaException e) {
      cluster.notice("The source may still be fenced: %s".formatted(e.getMessage()));
    }
  }

  private LinkBacklog verified(
      ClusterSession cluster, LinkVerification verification, LinkBacklog last) {
    if (verifies) {
      verify(cluster, verification);
      requireUnchanged(await(cluster, PAUSE, backlog -> true));
    }
    return last;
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

  private LinkBacklog await(ClusterSession cluster, Duration pause, Predicate<LinkBacklog> isDone) {
    long endNanos = System.nanoTime() + Duration.ofSeconds(waitSeconds).toNanos();
    long noticeNanos = System.nanoTime() + PAUSE.toNanos();
    String shown = "";
    while (true) {
      String obstacle;
      try {
        LinkBacklog backlog = cluster.request(admin -> admin.compareLink(name()));
        if (!backlog.problems().isEmpty()) {
          backlog.problems().forEach(cluster::notice);
          throw new ToolException(
              ExitCode.FAILED,
              "the link is not promoted, because it cannot copy everything. '%s' says what to do"
                  .formatted(command("status")));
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
      if (!obstacle.equals(shown) && System.nanoTime() - noticeNanos > 0) {
        cluster.notice("Waiting, because %s.".formatted(obstacle));
        shown = obstacle;
        noticeNanos = System.nanoTime() + PAUSE.toNanos();
      }
      AnnouncedWait.pause(pause);
    }
  }

  private static String obstacle(LinkBacklog backlog) {
    if (!backlog.isUnchanged()) {
      return "clients still write to the source, or commit offsets there";
    }
    if (backlog.isEmpty()) {
      return "the source's brokers have not confirmed the fence";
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
