package dev.ritsem.tool.cli.node.demo;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.node.demo.FileChunks.DemoFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the main job in one command, and checks it. */
@Command(
    name = "demo",
    description = "Start a node, stream files through it, verify them and print a report.",
    footer = {
      "",
      "The files are split into records and written through an Akka Streams sink, while a separate",
      "consumer reads them back over its own connection. The node listens on a free port and stops",
      "afterwards. Its data is deleted unless you specify --data.",
      "",
      "Examples:",
      "  ritsem demo",
      "  ritsem demo --file film.mp4 --chunk-size 65536",
      "  ritsem demo --data ./demo-data     keep the segment files",
      "",
      "Exit codes: 0 the files were read back intact; 1 they differ; 4 the node could not start."
    })
public final class DemoCommand extends RitsemCommand {
  /** The project's own pages are repeated until there is something to measure. */
  private static final long DEFAULT_BYTES = 32L << 20;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description =
          "A file of any size or type to stream. May be repeated (default: Ritsem's LICENSE"
              + " and documentation).")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Keep the node's data in this directory (default: a temporary directory).")
  private @Nullable Path data;

  @Option(
      names = "--chunk-size",
      paramLabel = "BYTES",
      description = "Size of a record in bytes (default: 1024).")
  private int chunkBytes = 1024;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "Number of partitions; each file goes to one partition (default: 3).")
  private int partitions = 3;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description =
          "Number of times to stream the files (default: 1; the default files repeat up to 32 MB).")
  private @Nullable Integer rounds;

  @Override
  public Integer call() throws Exception {
    checkNumbers();
    List<DemoFile> streamed = files.isEmpty() ? ownPages() : given();
    int times = rounds == null ? (files.isEmpty() ? defaultRounds(streamed) : 1) : rounds;
    FileChunks chunks = new FileChunks(streamed, times, chunkBytes);
    DemoReport report = new DemoReport(out(), streamed, times);
    try (DemoNode node = DemoNode.start(data, partitions)) {
      report.node(node);
      DemoRun run = new DemoRun(node, chunks);
      DemoRun.Result result = run.stream();
      report.result(node, result);
      return result.faults().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  private void checkNumbers() {
    if (chunkBytes < 1 || chunkBytes > DemoNode.CHUNK_BYTES_MAX) {
      throw new ToolException(
          ExitCode.USAGE, "--chunk-size must be from 1 to " + DemoNode.CHUNK_BYTES_MAX);
    }
    if (partitions < 1 || (rounds != null && rounds < 1)) {
      throw new ToolException(ExitCode.USAGE, "--partitions and --rounds must be at least 1");
    }
  }

  private static int defaultRounds(List<DemoFile> files) {
    long once = Math.max(1, files.stream().mapToLong(DemoFile::bytes).sum());
    return (int) Math.max(1, (DEFAULT_BYTES + once - 1) / once);
  }

  private List<DemoFile> given() throws IOException {
    List<DemoFile> found = new ArrayList<>();
    for (Path file : files) {
      if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
        throw new ToolException(ExitCode.USAGE, "there is no file " + file + " that can be read");
      }
      found.add(new DemoFile(file, file.toString(), Files.size(file)));
    }
    return found;
  }

  private static List<DemoFile> ownPages() throws IOException {
    Path home = Path.of(System.getProperty("ritsem.home", "."));
    List<DemoFile> found = new ArrayList<>();
    try (Stream<Path> pages = Files.walk(home.resolve("docs"))) {
      for (Path page :
          Stream.concat(
                  Stream.of("LICENSE", "README.md", "CONTRIBUTING.md", "CHANGELOG.md")
                      .map(home::resolve),
                  pages.sorted())
              .filter(Files::isRegularFile)
              .toList()) {
        found.add(new DemoFile(page, home.relativize(page).toString(), Files.size(page)));
      }
    }
    if (found.isEmpty()) {
      throw new ToolException(
          ExitCode.USAGE, "there is nothing to stream in " + home + "; use --file");
    }
    return found;
  }
}
