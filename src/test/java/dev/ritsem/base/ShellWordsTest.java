package dev.ritsem.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShellWordsTest {
  @ParameterizedTest
  @ValueSource(strings = {"orders", "x;touch pwned;", "it's", "$(id)", "`id`", "a b\nc", "*", ""})
  void aShellReadsAQuotedWordAsItWas(String word) throws IOException {
    Process shell =
        new ProcessBuilder("bash", "-c", "printf '[%s]' " + ShellWords.quote(word)).start();

    assertThat(shell.getInputStream()).hasContent("[" + word + "]");
  }

  @Test
  void aValueIsNeverTakenForAnOption() {
    assertThat(ShellWords.option("--group", "--all-groups")).isEqualTo("--group=--all-groups");
  }
}
