package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.client.admin.Health;
import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.Test;

/**
 * The operations on users, quotas, replicas, health and balance. Commands and the console test ACLs
 * and tokens.
 */
@RitsemTest
class AdminOperationsTest {
  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Test
  void aUserIsCreatedAndDeleted(Admin admin) {
    await(admin.setPassword("ada", "secret"));

    assertThat(await(admin.describeUsers(List.of("ada", "nobody"))))
        .isEqualTo(
            Map.of("ada", Set.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)));
    assertThat(await(admin.deleteUser("ada"))).isTrue();
    assertThat(await(admin.deleteUser("ada"))).isFalse();
    assertThat(await(admin.listUsers())).isEmpty();
  }

  @Test
  void aValidationChangesNothing(Admin admin) {
    ClientQuotaEntity user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "bob"));
    ClientQuotaAlteration quota =
        new ClientQuotaAlteration(
            user, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1_000.0)));

    assertThat(
            await(admin.validateTopic(new NewTopic("planned", Optional.empty(), Optional.empty())))
                .replicationFactor())
        .isEqualTo((short) 1);
    await(admin.validateClientQuotas(quota));

    assertThat(await(admin.describeTopics(List.of("planned")))).isEmpty();
    assertThat(await(admin.describeClientQuotas(ClientQuotaFilter.all()))).isEmpty();
    await(admin.alterClientQuotas(quota));
    assertThat(await(admin.describeClientQuotas(ClientQuotaFilter.all())))
        .isEqualTo(Map.of(user, Map.of("producer_byte_rate", 1_000.0)));
  }

  @Test
  void aTopicIdDeletesNoNewerTopic(Admin admin) {
    Uuid old = await(admin.createTopic(new NewTopic("again", 1, (short) 1))).topicId();
    await(admin.deleteTopic(old));
    await(admin.createTopic(new NewTopic("again", 1, (short) 1)));

    assertThatThrownBy(() -> await(admin.deleteTopic(old)))
        .hasCauseInstanceOf(UnknownTopicIdException.class);
  }

  @Test
  void aMoveToAnUnknownBrokerIsRefusedWithAReason(Admin admin) {
    await(admin.createTopic(new NewTopic("moved", 1, (short) 1)));
    TopicPartition partition = new TopicPartition("moved", 0);

    assertThat(await(admin.reassignPartitions(List.of(new Reassignment(partition, List.of(99))))))
        .containsOnlyKeys(partition);
    assertThat(await(admin.cancelReassignments(List.of(partition)))).containsOnlyKeys(partition);
    assertThat(await(admin.listReassignments())).isEmpty();
    assertThat(await(admin.electLeaders(ElectionType.PREFERRED, List.of(partition))).elected())
        .isEmpty();
  }

  @Test
  void aNewClientFindsTheBrokerOfALogDirectory(Admin admin, @BootstrapServers String servers) {
    await(admin.createTopic(new NewTopic("stored", 1, (short) 1)));
    TopicPartition partition = new TopicPartition("stored", 0);
    int broker = await(admin.describeCluster()).controllerId();

    try (Admin fresh = Admin.create(AdminSettings.create(Map.of("bootstrap.servers", servers)))) {
      assertThat(await(fresh.alterReplicaLogDirs(broker, "/no-such-directory", List.of(partition))))
          .containsOnlyKeys(partition);
    }
  }

  @Test
  void healthAndDisksAreRead(Admin admin) {
    assertThat(await(admin.describeHealth()).status()).isEqualTo(Health.Status.HEALTHY);
    assertThat(await(admin.describeLogDirs()).known()).hasSize(1);
  }
}
