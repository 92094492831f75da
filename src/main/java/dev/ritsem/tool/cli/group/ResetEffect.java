package dev.ritsem.tool.cli.group;

import picocli.CommandLine.Option;

/** The effect of an offset reset; by default nothing is changed. */
final class ResetEffect {
  @Option(names = "--dry-run", description = "Only show the new offsets.")
  private boolean dryRun;

  @Option(names = "--execute", description = "Apply the new offsets.")
  private boolean execute;

  boolean isDryRun() {
    return dryRun;
  }

  boolean executes() {
    return execute;
  }
}
