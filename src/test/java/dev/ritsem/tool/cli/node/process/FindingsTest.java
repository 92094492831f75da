package dev.ritsem.tool.cli.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.metadata.kraft.KraftTakeover.Finding;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FindingsTest {
  @Test
  void thousandsOfPartitionsWithTheSameProblemAreOneLine() {
    List<Finding> findings = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      findings.add(new Finding(true, "partition t-" + i, "its files are missing"));
    }
    findings.add(new Finding(true, "log directory /b", "it does not exist"));

    assertThat(Findings.lines(findings))
        .containsExactly(
            "  partition t-0, partition t-1, partition t-2, partition t-3, partition t-4 and 4995"
                + " more: its files are missing",
            "  log directory /b: it does not exist");
  }
}
