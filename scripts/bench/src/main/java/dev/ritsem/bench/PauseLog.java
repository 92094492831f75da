package dev.ritsem.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The times for which the JVMs of the broker stop all their threads, from their safepoint logs.
 * These cover every collector, and the time that it takes to stop the threads.
 */
record PauseLog(Map<String, Path> filesByPid) {
  private static final Pattern PAUSE = Pattern.compile("Total: (\\d+) ns");

  static PauseLog start() throws IOException, InterruptedException {
    Map<String, Path> files = new HashMap<>();
    for (String pid : MeasuredProcess.pids()) {
      files.put(pid, Files.createTempFile("safepoints", ".log"));
      configure(pid, files.get(pid), "safepoint=info");
    }
    return new PauseLog(files);
  }

  /** The pauses of all nodes since the start. */
  LatencyHistogram stop() throws IOException, InterruptedException {
    LatencyHistogram pauses = new LatencyHistogram();
    for (Map.Entry<String, Path> node : filesByPid.entrySet()) {
      configure(node.getKey(), node.getValue(), "all=off");
      PAUSE
          .matcher(Files.readString(node.getValue()))
          .results()
          .forEach(pause -> pauses.add(Long.parseLong(pause.group(1)) / 1_000));
      Files.delete(node.getValue());
    }
    if (pauses.count() == 0) {
      throw new IOException("the broker has logged no pause: raise producers or duration");
    }
    return pauses;
  }

  private static void configure(String pid, Path file, String what)
      throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process process =
        new ProcessBuilder(
                jcmd, pid, "VM.log", "output=" + file, "output_options=filecount=0", "what=" + what)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    if (process.waitFor() != 0) {
      throw new IOException("jcmd cannot configure the log of process " + pid);
    }
  }
}
