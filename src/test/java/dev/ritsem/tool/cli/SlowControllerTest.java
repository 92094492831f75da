package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.output.Console;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The controller does not respond until the user is told what the command waits for. */
@RitsemTest(
    settings =
        "create.topic.policy.class.name=dev.ritsem.tool.cli.SlowControllerTest$WaitingPolicy")
@Timeout(60)
@Tag("pre-merge")
class SlowControllerTest {
  private static final CountDownLatch TOLD = new CountDownLatch(1);

  /** Keeps the controller waiting. */
  public static final class WaitingPolicy implements CreateTopicPolicy {
    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void validate(RequestMetadata topic) {
      try {
        TOLD.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void close() {}
  }

  @Test
  void planSaysWhatItWaitsFor(@BootstrapServers String servers, @TempDir Path directory)
      throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("rides.yaml"),
            "{ apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: { name: rides },"
                + " spec: { partitions: 1 } }");
    StringWriter written = new StringWriter();
    PrintWriter err =
        new PrintWriter(written) {
          @Override
          public void flush() {
            super.flush();
            if (written.toString().contains("waiting for the controller")) {
              TOLD.countDown();
            }
          }
        };

    int exitCode =
        Ritsem.run(
            new Console(InputStream.nullInputStream(), OutputStream.nullOutputStream()),
            err,
            "plan",
            "--bootstrap-server",
            servers,
            "-f",
            file.toString());

    assertThat(exitCode).as(written.toString()).isEqualTo(ExitCode.CHANGES);
    assertThat(written.toString())
        .isEqualTo(
            "waiting for the controller to check 1 change; it needs a majority of the voters, up to"
                + " 30 s (--timeout)\n");
  }
}
