package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The shell of a user who follows a guide, with {@code ritsem} on the PATH. It logs each command
 * with its output, from which the guides' sample output can be refreshed.
 */
public final class GuideShell {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  private GuideShell() {}

  /** The text of a page below docs/guides, for example {@code operate/add-a-node}. */
  public static String page(String name) throws IOException {
    System.out.println("Guide " + name);
    return Files.readString(Checkout.root().resolve("docs/guides/" + name + ".md"));
  }

  /** The lines of all shell blocks, of which there must be at least one. */
  public static List<String> commands(String text) {
    List<String> commands =
        BLOCK.matcher(text).results().flatMap(block -> block.group(1).lines()).toList();
    assertThat(commands).isNotEmpty();
    return commands;
  }

  public static Verdict run(Path directory, String command) {
    Verdict verdict =
        ExternalProgram.command(
            "",
            "bash",
            "-ec",
            "cd '%s'; PATH='%s':$PATH; %s"
                .formatted(directory, Checkout.root().resolve("scripts"), command));
    System.out.printf("$ %s%n%s[exit code %d]%n", command, verdict.out(), verdict.exitCode());
    return verdict;
  }
}
