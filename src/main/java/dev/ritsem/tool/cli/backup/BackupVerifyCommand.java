package dev.ritsem.tool.cli.backup;

import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.restore.PointContent;
import dev.ritsem.client.internal.diagnostics.Quantities;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.tool.cli.output.Plural;
import dev.ritsem.tool.cli.output.Progress;
import java.io.PrintWriter;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Proves that a restore point can be restored. */
@Command(
    name = "verify",
    description =
        "Read everything that a restore point needs, and check it. No cluster is involved.",
    footer = {
      "",
      "Examples:",
      "  ritsem backup verify --from s3://bucket/prod",
      "  ritsem backup verify --from s3://bucket/prod --at 2027-01-09T14:29Z"
    })
final class BackupVerifyCommand extends RitsemCommand {
  @Mixin private PointOptions point = new PointOptions();
  @Mixin private OutputOption output = new OutputOption();

  @Override
  public Integer call() {
    BackupThreads threads = BackupThreads.ofProcess();
    return point.use(threads, Set.of(), err(), content -> verify(content, threads));
  }

  private int verify(PointContent content, BackupThreads threads) {
    PrintWriter out = output.isTable() ? out() : err();
    PointOptions.describe(content.point(), threads.nowMs(), out);
    out.flush();
    long bytes =
        content.survey().values().stream().mapToLong(PointContent.Extent::sizeInBytes).sum();
    try (Progress progress = Progress.of(err(), "Verifying", bytes)) {
      content.verify(more -> progress.add(0, more));
      progress.finish("Read " + Quantities.bytes(bytes));
    }
    out.printf(
        "The restore point is intact: %s, %s.%n",
        Plural.of(content.snapshot().topics().size(), "topic"),
        Plural.of(content.snapshot().groups().size(), "group"));
    out.flush();
    if (!output.isTable()) {
      output.print(
          PointOptions.json(content.point()).with("bytes", bytes).with("result", "intact"));
    }
    return ExitCode.OK;
  }
}
