package dev.ritsem.tool.cli.connect;

import dev.ritsem.tool.connect.ConnectDirectory;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Which worker of this machine a command is about. */
final class DirectoryOption {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "The worker's directory, with its libraries and plugins (default: ./connect).")
  private Path directory = Path.of("connect");

  ConnectDirectory directory() {
    return new ConnectDirectory(directory);
  }
}
