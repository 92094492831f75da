package dev.ritsem.tool.cli.connect;

import dev.ritsem.tool.cli.connection.RecordedProcess;
import dev.ritsem.tool.connect.ConnectDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The file of a running program in the directory of its libraries: by it other commands find the
 * program.
 *
 * @param command the process of the {@code ritsem} command that keeps the program running
 * @param program the process of the program itself
 * @param address where it responds; empty if it has no such place
 */
record ProgramFile(RecordedProcess command, RecordedProcess program, String address) {
  /** Replaces the file as a whole, so that readers never see a part. */
  void write(ConnectDirectory directory, String name) throws IOException {
    Path fresh =
        Files.write(
            directory.root().resolve(name + ".tmp"),
            List.of(text(command), text(program), address));
    Files.move(fresh, file(directory, name), StandardCopyOption.ATOMIC_MOVE);
  }

  /** The file of the last start, also if the program has ended; empty if there was none. */
  static Optional<ProgramFile> read(ConnectDirectory directory, String name) throws IOException {
    Path file = file(directory, name);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    List<String> lines = Files.readAllLines(file);
    return Optional.of(new ProgramFile(process(lines.get(0)), process(lines.get(1)), lines.get(2)));
  }

  /** The processes that run, in the order in which they have to end. */
  List<ProcessHandle> running() {
    return Stream.of(command, program).flatMap(process -> process.running().stream()).toList();
  }

  private static Path file(ConnectDirectory directory, String name) {
    return directory.root().resolve(name + ".pid");
  }

  private static String text(RecordedProcess process) {
    return process.pid() + " " + process.startedAt() + " " + process.sinceBoot();
  }

  private static RecordedProcess process(String line) {
    String[] parts = line.split(" ", 3);
    return new RecordedProcess(
        Long.parseLong(parts[0]), Instant.parse(parts[1]), parts.length > 2 ? parts[2] : "");
  }
}
