package dev.ritsem.multijvm;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs other projects' software against a node, in separate processes with their own class path, so
 * that their jars and ours never mix. The jars are defined by {@code
 * multi-jvm-tests/external/NAME.xml}, a small Maven project. They are resolved once; {@code
 * target/external} has the result until that file changes.
 */
public final class ExternalProgram {
  private static final Duration RUN_LIMIT = Duration.ofMinutes(2);
  private static final Duration RESOLVE_LIMIT = Duration.ofMinutes(10);
  private static final List<String> SMALL_JVM =
      List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto");

  /** The process for the tools of each command line. */
  private static final Map<List<String>, ToolProcess> TOOL_PROCESSES = new HashMap<>();

  private final String classPath;
  private final List<String> jvmOptions;

  private ExternalProgram(String classPath, List<String> jvmOptions) {
    this.classPath = classPath;
    this.jvmOptions = List.copyOf(jvmOptions);
  }

  /** The program of that name, its jars resolved. */
  public static ExternalProgram of(String name) {
    return of(Checkout.root().resolve("multi-jvm-tests/external/" + name + ".xml"), name);
  }

  /** The program with the jars of that Maven project. */
  static synchronized ExternalProgram of(Path pom, String name) {
    Path resolved = Checkout.root().resolve("target/external/" + name + ".classpath");
    try {
      if (!isCurrent(pom, resolved)) {
        resolve(pom, resolved);
      }
      return new ExternalProgram(Files.readString(resolved).strip(), SMALL_JVM);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot resolve the jars of " + pom, e);
    }
  }

  /** The same program with compiled classes of the test, and further options for its JVMs. */
  ExternalProgram with(Path classes, List<String> moreJvmOptions) {
    List<String> options = new ArrayList<>(jvmOptions);
    options.addAll(moreJvmOptions);
    return new ExternalProgram(classes + File.pathSeparator + classPath, options);
  }

  public String classPath() {
    return classPath;
  }

  /** Runs a command line tool of Apache Kafka to its end, with nothing on standard input. */
  public Verdict run(String mainClass, String... arguments) {
    return runWithInput("", mainClass, arguments);
  }

  /**
   * Runs a command line tool of Apache Kafka to its end, with that text on standard input. All
   * tools share one process.
   */
  public Verdict runWithInput(String input, String mainClass, String... arguments) {
    List<String> command = new ArrayList<>(List.of(mainClass));
    command.addAll(Arrays.asList(arguments));
    Path in = null;
    Path out = null;
    Path err = null;
    try {
      in = Files.writeString(Files.createTempFile("external", ".in"), input);
      out = Files.createTempFile("external", ".out");
      err = Files.createTempFile("external", ".err");
      List<String> request =
          new ArrayList<>(List.of(in.toString(), out.toString(), err.toString()));
      request.addAll(command);
      try {
        int exitCode = toolProcess().run(request, RUN_LIMIT);
        return new Verdict(command, exitCode, Files.readString(out), Files.readString(err));
      } catch (AssertionError e) {
        throw new AssertionError(
            e.getMessage() + new Verdict(command, -1, Files.readString(out), Files.readString(err)),
            e);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + command, e);
    } finally {
      deleteIfThere(in);
      deleteIfThere(out);
      deleteIfThere(err);
    }
  }

  private ToolProcess toolProcess() throws IOException {
    Path source = Checkout.root().resolve("multi-jvm-tests/external/ToolRunner.java");
    List<String> command = java(source.toString());
    synchronized (TOOL_PROCESSES) {
      ToolProcess running = TOOL_PROCESSES.get(command);
      if (running == null || !running.isAlive()) {
        running = ToolProcess.start(command);
        TOOL_PROCESSES.put(command, running);
      }
      return running;
    }
  }

  private List<String> java(String mainClass, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(ChildGuard.javaCommand());
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", classPath, mainClass));
    command.addAll(Arrays.asList(arguments));
    return command;
  }

  /** Runs a command line tool in a process of its own. */
  public Verdict runAlone(String mainClass, String... arguments) {
    return execute(java(mainClass, arguments), "", RUN_LIMIT);
  }

  /**
   * Runs one source file (see the JDK's source launcher) which is compiled against the program's
   * own jars: for clients so old that a class compiled against ours would not link.
   */
  public Verdict runSource(Path source, String... arguments) {
    return execute(java(source.toString(), arguments), "", RUN_LIMIT);
  }

  /** Starts one source file, as {@link #runSource} runs it, and returns at once. */
  public RunningProgram startSource(Path source, String... arguments) {
    return RunningProgram.start(java(source.toString(), arguments));
  }

  /** Runs any command to its end, for programs not written in Java. */
  public static Verdict command(String input, String... command) {
    return execute(List.of(command), input, RUN_LIMIT);
  }

  /** Starts a main class from the program's jars, and returns at once. */
  RunningProgram startProgram(String mainClass, String... arguments) {
    return RunningProgram.start(java(mainClass, arguments));
  }

  /** Starts any command, and returns at once. */
  public static RunningProgram start(String... command) {
    return RunningProgram.start(List.of(command));
  }

  /** Runs the Maven of this build on another project, to its end. */
  public static Verdict build(Path pom, String... arguments) {
    // A short run, for which the optimising compiler would take half of the processor time.
    String options = System.getenv().getOrDefault("MAVEN_OPTS", "") + " -XX:TieredStopAtLevel=1";
    List<String> command =
        new ArrayList<>(
            List.of("env", "MAVEN_OPTS=" + options, maven(), "-q", "-B", "-f", pom.toString()));
    command.addAll(Arrays.asList(arguments));
    return execute(command, "", RESOLVE_LIMIT);
  }

  /** Runs any command to its end, within that time. */
  public static Verdict execute(List<String> command, String input, Duration limit) {
    Path out = null;
    Path err = null;
    try {
      out = Files.createTempFile("external", ".out");
      err = Files.createTempFile("external", ".err");
      Process process =
          ChildGuard.start(
              new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile()));
      try {
        process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().close();
        boolean ended = process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
        Verdict verdict =
            new Verdict(
                command,
                ended ? process.exitValue() : -1,
                Files.readString(out),
                Files.readString(err));
        if (!ended) {
          throw new AssertionError("no end within " + limit.toSeconds() + " s: " + verdict);
        }
        return verdict;
      } finally {
        ChildGuard.end(process);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + command, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while running " + command, e);
    } finally {
      deleteIfThere(out);
      deleteIfThere(err);
    }
  }

  private static void deleteIfThere(@Nullable Path file) {
    try {
      if (file != null) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isCurrent(Path pom, Path resolved) throws IOException {
    return Files.exists(resolved)
        && Files.getLastModifiedTime(resolved).compareTo(Files.getLastModifiedTime(pom)) >= 0
        && Arrays.stream(Files.readString(resolved).strip().split(File.pathSeparator, -1))
            .allMatch(jar -> Files.exists(Path.of(jar)));
  }

  private static void resolve(Path pom, Path resolved) throws IOException {
    Files.createDirectories(resolved.getParent());
    Path fresh = Files.createTempFile(resolved.getParent(), "resolving", ".classpath");
    build(pom, "dependency:build-classpath", "-Dmdep.outputFile=" + fresh).mustSucceed();
    Files.move(
        fresh, resolved, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** The Maven that runs this build, or the one on the path. */
  private static String maven() {
    String home = System.getProperty("maven.home", "");
    return home.isEmpty() ? "mvn" : Path.of(home, "bin", "mvn").toString();
  }
}
