package dev.ritsem.multijvm;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A class archive of {@code scripts/ritsem}. The launcher writes it in the background, which takes
 * minutes on a busy machine; the tests have it written before, so that no test shares the machine
 * with this work.
 */
public enum ClassArchive {
  NODE("--single"),
  CLUSTER_NODE("--clustered"),
  TOOLS("--tools");

  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final Set<ClassArchive> PREPARED = EnumSet.noneOf(ClassArchive.class);

  private final String option;

  ClassArchive(String option) {
    this.option = option;
  }

  /** Returns when the archive of this build exists. */
  public void prepare() {
    synchronized (PREPARED) {
      if (!PREPARED.contains(this)) {
        String launcher = Checkout.root().resolve("scripts/ritsem").toString();
        // An archive is valid for the JVM that wrote it.
        String java = "JAVA_HOME=" + System.getProperty("java.home");
        ExternalProgram.execute(List.of("env", java, launcher, "warm-up", option), "", LIMIT)
            .mustSucceed();
        PREPARED.add(this);
      }
    }
  }
}
