package dev.ritsem.broker.metadata.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quota.MutationQuotas.Charge;
import dev.ritsem.testing.ManualClock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MutationQuotasTest {
  private static final MutationClient STRICT = new MutationClient("alice", "app", true);
  private static final MutationClient PERMISSIVE = new MutationClient("alice", "app", false);

  /** Two partitions per second, and 22 saved up. */
  private final ClusterImage image =
      ClusterImage.EMPTY.apply(
          new ClientQuotasChanged(
              new QuotaEntity("alice", null, null),
              Map.of(QuotaKey.CONTROLLER_MUTATION_RATE.text(), 2.0),
              List.of()));

  private final ManualClock clock = new ManualClock(1_000);
  private final MutationQuotas quotas = new MutationQuotas(Settings.defaults(), clock);

  @Test
  void aRequestMayExceedTheQuotaAndTheNextOnesAreRejectedMeanwhile() {
    assertThat(charge(STRICT, 30)).isZero();

    Charge next = quotas.chargeTo(image, STRICT);
    assertThatThrownBy(() -> next.partitions(1))
        .isInstanceOf(WireException.class)
        .hasMessage("The throttling quota has been exceeded.");
    assertThat(next.throttleMs()).isEqualTo(4_000);
    clock.advanceMs(4_000);
    assertThat(charge(STRICT, 1)).isZero();
  }

  @Test
  void aRequestOfAnOldVersionIsExecutedAndItsClientThrottled() {
    assertThat(charge(PERMISSIVE, 22)).isZero();
    assertThat(charge(PERMISSIVE, 10)).isEqualTo(5_000);
    assertThat(charge(PERMISSIVE, 1)).isEqualTo(5_500);
  }

  @Test
  void anIdleClientSavesNoMoreThanTheWindow() {
    clock.advanceMs(3_600_000);
    assertThat(charge(PERMISSIVE, 23)).isEqualTo(500);
  }

  @Test
  void clientsWithoutAQuotaAreNotLimited() {
    assertThat(charge(new MutationClient("bob", "app", true), 1_000_000)).isZero();
    quotas.chargeTo(image, null).partitions(1_000_000);
  }

  private int charge(MutationClient client, int partitions) {
    Charge charge = quotas.chargeTo(image, client);
    charge.partitions(partitions);
    return charge.throttleMs();
  }
}
