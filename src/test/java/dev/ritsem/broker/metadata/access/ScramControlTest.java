package dev.ritsem.broker.metadata.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.access.ScramRequest.CreateFirstScramCredential;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.CoreController;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScramControlTest {
  private final CoreController controller =
      new CoreController(ControllerSettings.of(Settings.defaults()), Settings.defaults());

  private int createFirst(ScramRecord credential) {
    return controller
        .ask(new CreateFirstScramCredential(credential, List.of()))
        .toCompletableFuture()
        .join()
        .size();
  }

  @Test
  void theFirstUserNeverReplacesAnother() {
    ScramRecord changed = new ScramRecord("admin", "SCRAM-SHA-512", "new", "k", "v", 8_192);
    ScramRecord stale = new ScramRecord("admin", "SCRAM-SHA-512", "old", "k", "v", 8_192);

    assertThat(createFirst(changed)).isEqualTo(1);
    assertThat(createFirst(stale)).isZero();

    assertThat(ScramImage.of(controller.image()).all()).containsExactly(changed);
  }
}
