package dev.ritsem.multijvm;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The release that this version must be compatible with, built from the Git history. The file
 * {@code .ci/last-release} names its commit.
 */
public final class LastRelease {
  private LastRelease() {}

  /** Returns a built checkout of the release, which is kept in {@code target/last-release}. */
  public static synchronized Path build() throws IOException {
    String commit = Files.readString(Checkout.root().resolve(".ci/last-release")).strip();
    Path home = Files.createDirectories(Checkout.root().resolve("target/last-release/" + commit));
    try (FileChannel lock =
        FileChannel.open(
            home.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      // Another test JVM may need the release at the same time.
      lock.lock();
      Path built = home.resolve(".built");
      if (!Files.exists(built)) {
        extract(commit, home);
        ExternalProgram.build(
                home.resolve("pom.xml"), "package", "-Pquick", "-Dritsem.package.skip=true")
            .mustSucceed();
        Files.createFile(built);
      }
    }
    return home;
  }

  /** With the full history, an unknown commit is a failure: a typo must not disable the checks. */
  private static void extract(String commit, Path home) {
    String root = Checkout.root().toString();
    Verdict shallow =
        ExternalProgram.command("", "git", "-C", root, "rev-parse", "--is-shallow-repository");
    assumeTrue(shallow.out().strip().equals("false"), "this checkout lacks the full Git history");
    String script = "git -C \"$0\" archive \"$1\" | tar -x -C \"$2\"";
    ExternalProgram.command(
            "", "bash", "-o", "pipefail", "-c", script, root, commit, home.toString())
        .mustSucceed();
  }
}
