package dev.ritsem.broker.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclRequest.CreateAclRecords;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.access.ScramAlteration;
import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.access.ScramRequest.AlterScramCredentials;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.link.CredentialName;
import dev.ritsem.broker.metadata.link.LinkRequest.ChangeLinkState;
import dev.ritsem.broker.metadata.link.LinkRequest.CopyAccess;
import dev.ritsem.broker.metadata.link.LinkRequest.CopyCredentials;
import dev.ritsem.broker.metadata.link.LinkRequest.CreateLink;
import dev.ritsem.broker.metadata.link.LinkRequest.DeleteLink;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.broker.metadata.quota.ClientQuota;
import dev.ritsem.broker.metadata.quota.ClientQuotaRequest.AlterClientQuotas;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.LinkState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The ACLs and quotas of a source, through the controller's decisions. */
class AccessDifferenceTest {
  private static final AclRecord ADA = acl("ada", AclPermissionType.ALLOW);
  private static final AclRecord BOB = acl("bob", AclPermissionType.ALLOW);
  private static final QuotaEntity USER = new QuotaEntity("ada", null, null);
  private static final Map<String, Double> PRODUCE = Map.of("producer_byte_rate", 1.0);
  private static final Map<String, Double> CONSUME = Map.of("consumer_byte_rate", 2.0);

  private LinkDefinition link =
      new LinkDefinition("east", "h:1", "", ".*", ".*", "", 0, true, false);
  private final ClusterFixture cluster = ClusterFixture.ofBrokers(1);

  @BeforeEach
  void createLink() {
    ask(new CreateLink(link));
  }

  @Test
  void aLinkRevokesOnlyWhatItHasGranted() {
    ask(new CreateAclRecords(List.of(BOB)));

    follow(List.of(ADA, BOB), Map.of());
    assertThat(acls()).containsExactly(ADA, BOB);

    follow(List.of(), Map.of());
    ask(new CopyAccess("east", List.of(BOB), List.of(), List.of()));
    assertThat(acls()).containsExactly(BOB);
    assertThat(LinksImage.of(cluster.image).access().by("east")).isEmpty();
  }

  @Test
  void longNamesAreSpreadOverRequests() {
    List<AclRecord> large =
        IntStream.range(0, 100)
            .mapToObj(one -> acl(one + "x".repeat(30_000), AclPermissionType.ALLOW))
            .toList();

    assertThat(follow(large, Map.of())).hasSizeGreaterThan(1);
    assertThat(acls()).hasSameSizeAs(large);
  }

  @Test
  void nobodyHasMoreAccessBetweenTheRequests() {
    AclRecord oldDenial = acl("ada", AclPermissionType.DENY);
    AclRecord newDenial = acl("bob", AclPermissionType.DENY);
    follow(List.of(ADA, oldDenial), Map.of());

    assertThat(follow(List.of(BOB, newDenial), Map.of()))
        .flatMap(one -> Stream.concat(one.revoked().stream(), one.granted().stream()).toList())
        .containsExactly(newDenial, BOB, ADA, oldDenial);
  }

  @Test
  void quotasAreReplacedAndRemoved() {
    follow(List.of(), Map.of(USER, PRODUCE));
    follow(List.of(), Map.of(USER, CONSUME));
    assertThat(quotas()).isEqualTo(CONSUME);
    assertThat(follow(List.of(), Map.of(USER, CONSUME))).isEmpty();

    follow(List.of(), Map.of());
    assertThat(quotas()).isEmpty();
  }

  @Test
  void aLocalQuotaStays() {
    ask(new AlterClientQuotas(List.of(new ClientQuotasChanged(USER, PRODUCE, List.of()))));

    assertThat(follow(List.of(), Map.of(USER, CONSUME))).isEmpty();
    assertThat(
            new AccessDifference(cluster.image, link)
                .conflicts(new TreeMap<>(Map.of(USER, CONSUME))))
        .containsExactly(USER);
    ask(new CopyAccess("east", List.of(), List.of(), List.of(new ClientQuota(USER, CONSUME))));

    assertThat(quotas()).isEqualTo(PRODUCE);
  }

  @Test
  void aReversedLinkTakesOverWhatItsSourceHasCopiedFromHere() {
    ask(new DeleteLink("east"));
    ask(new CreateAclRecords(List.of(ADA, BOB)));
    ask(new AlterClientQuotas(List.of(new ClientQuotasChanged(USER, PRODUCE, List.of()))));
    link = new LinkDefinition("east", "h:1", "", ".*", ".*", "", 0, true, true);
    createLink();

    follow(List.of(ADA), Map.of(USER, PRODUCE));
    assertThat(follow(List.of(ADA), Map.of(USER, PRODUCE))).isEmpty();
    follow(List.of(), Map.of(USER, CONSUME));

    assertThat(acls()).containsExactly(BOB);
    assertThat(quotas()).isEqualTo(CONSUME);
  }

  @Test
  void copiedUsersFollowTheSourceAndLocalOnesStay() {
    ScramRecord local = credential("bob", "own");
    ask(new AlterScramCredentials(List.of(new ScramAlteration("bob", local.mechanism(), local))));

    followUsers(credential("ada", "old"), credential("bob", "other"));
    followUsers(credential("ada", "new"), credential("bob", "other"));
    ask(
        new CopyCredentials(
            "east", List.of(CredentialName.of(local)), List.of(credential("bob", "late"))));
    assertThat(ScramImage.of(cluster.image).all()).containsExactly(credential("ada", "new"), local);

    followUsers();
    assertThat(ScramImage.of(cluster.image).all()).containsExactly(local);
  }

  @Test
  void aLocalUserGetsNoSecondPassword() {
    ScramRecord local = new ScramRecord("bob", "SCRAM-SHA-512", "own", "", "", 4096);
    ask(new AlterScramCredentials(List.of(new ScramAlteration("bob", local.mechanism(), local))));

    followUsers(credential("bob", "other"));
    ask(new CopyCredentials("east", List.of(), List.of(credential("bob", "late"))));

    assertThat(ScramImage.of(cluster.image).all()).containsExactly(local);
  }

  private void followUsers(ScramRecord... source) {
    new AccessDifference(cluster.image, link)
        .ofUsers(new TreeSet<>(Stream.of(source).map(CredentialName::of).toList()), List.of(source))
        .forEach(this::ask);
  }

  private static ScramRecord credential(String user, String salt) {
    return new ScramRecord(user, "SCRAM-SHA-256", salt, "", "", 4096);
  }

  @Test
  void aLateRequestChangesNothingAfterThePromotion() {
    follow(List.of(ADA), Map.of());
    ask(new ChangeLinkState("east", LinkState.PROMOTED));

    assertThatThrownBy(() -> follow(List.of(), Map.of())).hasMessageContaining("promoted");

    ask(new DeleteLink("east"));
    createLink();
    follow(List.of(), Map.of());
    assertThat(acls()).containsExactly(ADA);
  }

  private List<CopyAccess> follow(
      List<AclRecord> acls, Map<QuotaEntity, Map<String, Double>> quotas) {
    AccessDifference difference = new AccessDifference(cluster.image, link);
    List<CopyAccess> requests = new ArrayList<>(difference.ofAcls(new TreeSet<>(acls)));
    requests.addAll(difference.ofQuotas(new TreeMap<>(quotas)));
    requests.forEach(this::ask);
    return requests;
  }

  private Collection<AclRecord> acls() {
    return AclsImage.of(cluster.image).all();
  }

  private Map<String, Double> quotas() {
    return ClientQuotasImage.of(cluster.image).of(USER);
  }

  private static AclRecord acl(String user, AclPermissionType type) {
    return new AclRecord(
        ResourceType.TOPIC.code(),
        AclRecord.LITERAL,
        "t",
        "User:" + user,
        "*",
        AclOperation.READ.code(),
        type.code());
  }

  private void ask(ControllerRequest<?> request) {
    cluster.commit(cluster.core.decide(cluster.image, request));
  }
}
