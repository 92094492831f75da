package dev.ritsem.broker.metadata.quota;

import static dev.ritsem.broker.metadata.quota.QuotaEntity.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QuotaLimitsTest {
  private static final String KEY = QuotaKey.PRODUCER_BYTE_RATE.text();

  /** All that can hold for alice with client id app, the most specific first. */
  private static final List<QuotaEntity> ORDER =
      List.of(
          new QuotaEntity("alice", "app", null),
          new QuotaEntity("alice", DEFAULT, null),
          new QuotaEntity("alice", null, null),
          new QuotaEntity(DEFAULT, "app", null),
          new QuotaEntity(DEFAULT, DEFAULT, null),
          new QuotaEntity(DEFAULT, null, null),
          new QuotaEntity(null, "app", null),
          new QuotaEntity(null, DEFAULT, null));

  @Test
  void theMostSpecificQuotaAppliesToItsClients() {
    List<SharedQuota> found = new ArrayList<>();
    for (int first = 0; first < ORDER.size(); first++) {
      found.add(limits(KEY, ORDER.subList(first, ORDER.size()), first).find("alice", "app"));
    }

    assertThat(found)
        .containsExactly(
            new SharedQuota("alice", "app", 1),
            new SharedQuota("alice", "app", 2),
            new SharedQuota("alice", "", 3),
            new SharedQuota("alice", "app", 4),
            new SharedQuota("alice", "app", 5),
            new SharedQuota("alice", "", 6),
            new SharedQuota("", "app", 7),
            new SharedQuota("", "app", 8));
  }

  @Test
  void quotasOfOtherClientsDoNotApply() {
    QuotaLimits limits =
        limits(
            KEY,
            List.of(
                new QuotaEntity("alice", "app", null),
                new QuotaEntity("bob", null, null),
                new QuotaEntity(null, "other", null),
                new QuotaEntity(null, null, "127.0.0.1"),
                new QuotaEntity(null, null, DEFAULT)),
            0);

    assertThat(limits.find("alice", "app")).isNotNull();
    assertThat(limits.find("alice", "app2")).isNull();
    assertThat(limits.find("carol", "app")).isNull();
  }

  @Test
  void aQuotaOfAnotherKeyDoesNotHideALessSpecificOne() {
    ClientQuotasImage image =
        ClientQuotasImage.of(
            List.of(
                new ClientQuota(ORDER.get(0), Map.of(QuotaKey.CONSUMER_BYTE_RATE.text(), 1.0)),
                new ClientQuota(ORDER.get(7), Map.of(KEY, 2.0))));

    assertThat(QuotaLimits.of(image, KEY).find("alice", "app"))
        .isEqualTo(new SharedQuota("", "app", 2));
  }

  @Test
  void aClientWithoutAnIdHasTheDefaultQuotas() {
    assertThat(limits(KEY, ORDER.subList(7, 8), 7).find("alice", ""))
        .isEqualTo(new SharedQuota("", "", 8));
  }

  @Test
  void longClientIdsAreNotKept() {
    String id = "i".repeat(30_000);
    List<QuotaEntity> ofIds =
        List.of(new QuotaEntity(null, DEFAULT, null), new QuotaEntity(null, id, null));
    QuotaLimits limits = limits(KEY, ofIds, 0);

    assertThat(limits.find("alice", id + "x")).isEqualTo(new SharedQuota("", "i".repeat(255), 1));
    assertThat(limits.find("alice", id)).as("its own quota").isEqualTo(new SharedQuota("", id, 2));
  }

  /** Each entity's limit is its place in {@link #ORDER}, from 1. */
  private static QuotaLimits limits(String key, List<QuotaEntity> entities, int before) {
    List<ClientQuota> quotas = new ArrayList<>();
    for (int i = 0; i < entities.size(); i++) {
      quotas.add(new ClientQuota(entities.get(i), Map.of(key, (double) before + i + 1)));
    }
    return QuotaLimits.of(ClientQuotasImage.of(quotas), key);
  }
}
