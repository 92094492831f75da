package dev.ritsem.tool.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.tool.plan.PasswordSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewPasswordsTest {
  @Test
  void anInterruptedWriteLeavesNoEmptyPassword(@TempDir Path directory) throws IOException {
    Files.createFile(directory.resolve("billing.password.new"));
    PasswordSource passwords = NewPasswords.of(Map.of(), directory);

    String generated = passwords.password("billing", null);

    assertThat(generated).hasSizeGreaterThan(20);
    assertThat(passwords.password("billing", null)).isEqualTo(generated);
    assertThat(directory).isDirectoryNotContaining(file -> file.toString().endsWith(".new"));
  }
}
