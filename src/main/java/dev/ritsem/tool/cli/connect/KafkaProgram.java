package dev.ritsem.tool.cli.connect;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ProcessEnd;
import dev.ritsem.tool.cli.connection.RecordedProcess;
import dev.ritsem.tool.connect.ConnectDirectory;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** A program of Apache Kafka that runs with the libraries of a {@link ConnectDirectory}. */
final class KafkaProgram {
  private static final String WRITTEN = "Written at each start.";

  /** More options of the JVM, for example its heap. */
  private static final String JVM_OPTIONS = "RITSEM_CONNECT_OPTS";

  private static final String HEAP = "-Xmx1g";
  private static final int LINES_SHOWN = 20;

  private static final String LOG =
      """
      appender.file.type = RollingFile
      appender.file.name = file
      appender.file.fileName = ${sys:ritsem.log}
      appender.file.filePattern = ${sys:ritsem.log}.%i
      appender.file.layout.type = PatternLayout
      appender.file.layout.pattern = %d %-5p %c{1} - %m%n
      appender.file.policies.type = SizeBasedTriggeringPolicy
      appender.file.policies.size = 20MB
      appender.file.strategy.type = DefaultRolloverStrategy
      appender.file.strategy.max = 4
      # Each request.
      logger.requests.name = org.apache.kafka.connect.runtime.rest.RestServer
      logger.requests.level = warn
      rootLogger.level = info
      rootLogger.appenderRef.file.ref = file
      """;

  private final ConnectDirectory directory;
  private final String name;
  private final String mainClass;
  private final String address;

  /** The size of the log at the last start. */
  private long logBytesBefore;

  /**
   * @param name of its files in the directory
   * @param address where it responds; empty if it has no such place
   */
  KafkaProgram(ConnectDirectory directory, String name, String mainClass, String address) {
    this.directory = directory;
    this.name = name;
    this.mainClass = mainClass;
    this.address = address;
  }

  /**
   * Checks that the program does not run, and ends one whose command was killed.
   *
   * @throws ToolException if another command keeps it running
   */
  void claim() throws IOException, InterruptedException {
    ProgramFile earlier = ProgramFile.read(directory, name).orElse(null);
    if (earlier == null) {
      return;
    }
    if (earlier.command().running().isPresent()) {
      throw new ToolException(
          ExitCode.NODE,
          "the %s of %s is already running (pid %s)"
              .formatted(name, directory.root(), earlier.command().pid()));
    }
    for (ProcessHandle left : earlier.running()) {
      left.destroy();
      ProcessEnd.of(left).join();
    }
  }

  /** What it does, rolled by size. */
  Path log() {
    return directory.root().resolve(name + ".log");
  }

  /** What does not go through its log: the JVM's own last words. */
  private Path output() {
    return directory.root().resolve(name + ".out");
  }

  /** Starts it with these settings. */
  Process start(Map<String, String> settings) throws IOException {
    logBytesBefore = Files.exists(log()) ? Files.size(log()) : 0;
    Path file = directory.root().resolve(name + ".properties");
    if (Files.exists(file)
        && !Files.readString(file, StandardCharsets.ISO_8859_1).contains(WRITTEN)
        && Files.size(file) > 0) {
      throw new ToolException(
          ExitCode.FAILED,
          "%s would be overwritten: move it and pass it with --config, or choose another --dir"
              .formatted(file));
    }
    Properties properties = new Properties();
    properties.putAll(settings);
    try (Writer text = Files.newBufferedWriter(file)) {
      properties.store(text, WRITTEN + " Change settings with --set or --config.");
    }
    Process process =
        new ProcessBuilder(command(file))
            .redirectErrorStream(true)
            .redirectOutput(output().toFile())
            .start();
    new ProgramFile(
            RecordedProcess.of(ProcessHandle.current()),
            RecordedProcess.of(process.toHandle()),
            address)
        .write(directory, name);
    return process;
  }

  private List<String> command(Path settings) throws IOException {
    Path logging = Files.writeString(directory.root().resolve("ritsem-log4j2.properties"), LOG);
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                HEAP,
                "-XX:+ExitOnOutOfMemoryError",
                // As in the launcher. A warning of the JVM would hide the log from lastWords.
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.awt.headless=true",
                "-Dlog4j2.configurationFile=" + logging,
                "-Dritsem.log=" + log()));
    if (mainClass.equals(ConnectDirectory.WORKER_MAIN)) {
      // A connector's clients could declare providers without the worker's restrictions.
      command.add("-Dorg.apache.kafka.automatic.config.providers=none");
    }
    String options = System.getenv().getOrDefault(JVM_OPTIONS, "").strip();
    if (!options.isEmpty()) {
      command.addAll(List.of(options.split("\\s+", -1)));
    }
    command.addAll(List.of("-cp", directory.classPath(), mainClass, settings.toString()));
    return command;
  }

  /** Why it has ended, as far as its output or its log since the last start says. */
  String lastWords() throws IOException {
    List<String> lines = Files.readAllLines(output());
    if (lines.isEmpty() && Files.exists(log())) {
      byte[] all = Files.readAllBytes(log());
      int start = all.length < logBytesBefore ? 0 : (int) logBytesBefore;
      lines =
          new String(all, start, all.length - start, StandardCharsets.UTF_8)
              .lines()
              .filter(line -> line.contains(" ERROR ") || line.startsWith("Caused by: "))
              .toList();
    }
    return String.join("\n", lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size()));
  }
}
