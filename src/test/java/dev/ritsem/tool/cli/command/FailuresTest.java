package dev.ritsem.tool.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.apache.kafka.common.errors.UnknownServerException;
import org.junit.jupiter.api.Test;

class FailuresTest {
  @Test
  void anErrorWithoutAReasonSaysWhereToLook() {
    StringWriter text = new StringWriter();

    int exitCode =
        Failures.report(
            "ritsem consume",
            new UnknownServerException("old-0 at offset 0: unexpected"),
            false,
            new PrintWriter(text));

    assertThat(exitCode).isEqualTo(ExitCode.FAILED);
    assertThat(text.toString())
        .startsWith("ritsem consume: old-0 at offset 0: unexpected")
        .contains("check the node's log", "health TOPIC-PARTITION");
  }
}
