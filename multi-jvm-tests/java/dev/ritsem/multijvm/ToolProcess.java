package dev.ritsem.multijvm;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * A process that runs command line tools one after the other: the counterpart of {@code
 * external/ToolRunner.java}. It lives as long as this JVM.
 */
final class ToolProcess {
  private final Process process;
  private final DataOutputStream requests;
  private final DataInputStream responses;

  private ToolProcess(Process process) {
    this.process = process;
    this.requests = new DataOutputStream(process.getOutputStream());
    this.responses = new DataInputStream(process.getInputStream());
  }

  static ToolProcess start(List<String> command) throws IOException {
    return new ToolProcess(
        ChildGuard.start(
            new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT)));
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /**
   * Runs a tool to its end and returns its exit code.
   *
   * @param request the files for its standard input, output and error, the main class, the
   *     arguments
   */
  synchronized int run(List<String> request, Duration limit) throws IOException {
    requests.writeInt(request.size());
    for (String text : request) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      requests.writeInt(bytes.length);
      requests.write(bytes);
    }
    requests.flush();
    try {
      Deadline.in(limit)
          .await(
              "the tool ends", () -> !process.isAlive() || responses.available() >= Integer.BYTES);
      return responses.readInt();
    } catch (AssertionError | IOException stuck) {
      ChildGuard.end(process);
      throw stuck;
    }
  }
}
