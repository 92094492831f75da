package dev.ritsem.tool.cli;

import dev.ritsem.broker.backup.RunningBackup;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;

/** The base of tests that back one node up, and restore into it or into another. */
abstract class BackedUpNodes extends LinkedNodes {
  Path store;

  @BeforeEach
  void createStore() throws IOException {
    store = Files.createDirectory(directory.resolve("backup"));
  }

  RunningBackup backUp() {
    return new RunningBackup(source.bootstrapServers(), store);
  }

  /** Runs the backup until it has the present state, and returns the time of that point. */
  String takePoint() {
    try (RunningBackup backup = backUp()) {
      return backup.nextPoint();
    }
  }

  ToolRun restore(StartedNode node, String... options) {
    return ToolRun.at(
        node.bootstrapServers(),
        "",
        "restore",
        Stream.concat(Stream.of("--from", store.toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  ToolRun backup(String command, String... options) {
    return ToolRun.of(
        Stream.concat(Stream.of("backup", command, "--from", store.toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  List<Path> objects(String folder) throws IOException {
    try (Stream<Path> files = Files.list(store.resolve("generation-000001").resolve(folder))) {
      return files
          .filter(file -> !file.toString().endsWith(".tmp"))
          .sorted(
              Comparator.comparingLong(
                  file -> Long.parseLong(file.getFileName().toString().replaceAll("-.*", ""))))
          .toList();
    }
  }
}
