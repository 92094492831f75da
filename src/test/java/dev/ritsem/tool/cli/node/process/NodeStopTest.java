package dev.ritsem.tool.cli.node.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.tool.cli.connection.PidFile;
import dev.ritsem.tool.cli.connection.ProcessEnd;
import dev.ritsem.tool.cli.connection.RecordedProcess;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class NodeStopTest {
  @Test
  @Tag("pre-merge")
  void aNodeThatHangsIsWaitedForAloudAndCanBeEnded() throws Exception {
    Process hanging = new ProcessBuilder("sh", "-c", "trap '' TERM; echo ready; read end").start();
    try {
      assertThat(hanging.inputReader().readLine()).isEqualTo("ready");
      PidFile.Entry node =
          new PidFile.Entry(
              RecordedProcess.of(hanging.toHandle()),
              2,
              "",
              List.of(),
              "",
              "",
              "",
              null,
              Path.of("data"));
      StringWriter out = new StringWriter();
      StringWriter err = new StringWriter();

      assertThatThrownBy(
              () -> NodeStop.all(List.of(node), 2, new PrintWriter(out), new PrintWriter(err)))
          .hasMessageContainingAll("node 2", "within 2 s", "kill -9 " + hanging.pid());

      assertThat(err.toString())
          .contains("waiting for node 2 (pid %d) to stop, up to 2 s".formatted(hanging.pid()));
      assertThat(out.toString()).isEmpty();
    } finally {
      hanging.destroyForcibly();
    }
  }

  /** Then a container lists the process until it ends itself. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void aNodeHasStoppedAlsoIfItsParentDoesNotNotice() throws Exception {
    // The child ends when its parent is no shell any more, because a shell would reap it.
    String child = "while read name < /proc/$$/comm && [ $name != sleep ]; do :; done";
    Process parent = new ProcessBuilder("sh", "-c", child + " & echo $!; exec sleep 60").start();
    try {
      long pid = Long.parseLong(parent.inputReader().readLine());
      ProcessHandle ended = ProcessHandle.of(pid).orElseThrow();

      ProcessEnd.of(ended).get(30, TimeUnit.SECONDS);

      assertThat(ended.isAlive()).as("still listed").isTrue();
    } finally {
      parent.destroyForcibly();
    }
  }
}
