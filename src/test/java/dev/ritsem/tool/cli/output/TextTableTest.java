package dev.ritsem.tool.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class TextTableTest {
  @Test
  void valuesCannotCommandTheTerminal() {
    TextTable table = new TextTable(List.of("CLIENT-ID", "USER"));
    table.add(List.of("\u001b[2Japp\nfake line", "alice"));
    StringWriter printed = new StringWriter();
    table.print(new PrintWriter(printed, true));

    assertThat(printed.toString().lines())
        .containsExactly("CLIENT-ID               USER", "\\u001b[2Japp\\nfake line alice");
  }
}
