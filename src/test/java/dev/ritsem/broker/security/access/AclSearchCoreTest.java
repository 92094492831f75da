package dev.ritsem.broker.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.metadata.access.AclEvent.AclCreated;
import dev.ritsem.broker.metadata.access.AclEvent.AclDeleted;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.calls.AccessDecision;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Decisions by ACLs, compared with a direct reading of Kafka's rules. */
class AclSearchCoreTest {
  private static final List<String> NAMES =
      List.of("a", "ab", "abc", "abd", "ac", "b", "*", "a*", "abcd", "zz");
  private static final List<String> PRINCIPALS =
      List.of("User:ann", "User:bob", "User:*", "Group:ann");
  private static final List<String> HOSTS =
      List.of(
          "*",
          "10.0.0.1",
          "10.0.0.2",
          "10.0.0.0/30",
          "10.0.0.2/32",
          "2001:db8::/32",
          "2001:DB8::1",
          "2001:db8::2");
  private static final List<AclOperation> OPERATIONS =
      List.of(
          AclOperation.ALL,
          AclOperation.READ,
          AclOperation.WRITE,
          AclOperation.DESCRIBE,
          AclOperation.ALTER_CONFIGS,
          AclOperation.DESCRIBE_CONFIGS);

  private static final List<InetAddress> CLIENTS =
      Stream.of("10.0.0.1", "10.0.0.2", "10.0.0.9", "2001:db8::1")
          .map(AclSearchCoreTest::address)
          .toList();

  private final List<AclRecord> acls = new ArrayList<>();

  @Test
  void decidesLikeTheRulesForRandomAcls() {
    Seeds.forEach(
        AclSearchCoreTest.class,
        1_000,
        seed -> {
          Random random = Seeds.random(seed);
          acls.clear();
          for (int i = random.nextInt(30); i > 0; i--) {
            acls.add(randomAcl(random));
          }
          AclsImage image = image();
          for (int i = 0; i < 30; i++) {
            AccessQuestion question = randomQuestion(random);
            assertThat(AclSearchCore.decide(image, question, AclSearchCore.OPEN).allowed())
                .as("%s by %s", question, acls)
                .isEqualTo(reference(question));
          }
        });
  }

  private static InetAddress address(String text) {
    try {
      return InetAddress.getByName(text);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  private static <T> T any(List<T> of, Random random) {
    return of.get(random.nextInt(of.size()));
  }

  private static AclRecord randomAcl(Random random) {
    return new AclRecord(
        any(List.of(ResourceType.TOPIC, ResourceType.GROUP), random).code(),
        any(List.of(PatternType.LITERAL, PatternType.PREFIXED), random).code(),
        any(NAMES, random),
        any(PRINCIPALS, random),
        any(HOSTS, random),
        any(OPERATIONS, random).code(),
        (random.nextInt(4) == 0 ? AclPermissionType.DENY : AclPermissionType.ALLOW).code());
  }

  private static AccessQuestion randomQuestion(Random random) {
    return new AccessQuestion(
        new KafkaPrincipal(
            any(List.of("User", "Group"), random), any(List.of("ann", "bob"), random)),
        any(CLIENTS, random),
        any(OPERATIONS.subList(1, OPERATIONS.size()), random),
        any(List.of(ResourceType.TOPIC, ResourceType.GROUP), random),
        any(NAMES, random));
  }

  private boolean reference(AccessQuestion question) {
    String name = String.valueOf(question.name());
    List<AclRecord> onResource =
        acls.stream()
            .filter(acl -> acl.resourceType() == question.type().code())
            .filter(acl ->
                acl.patternType() == PatternType.PREFIXED.code()
                    ? name.startsWith(acl.resourceName())
                    : acl.resourceName().equals(name) || acl.resourceName().equals("*"))
            .toList();
    List<AclRecord> ofClient =
        onResource.stream()
            .filter(acl ->
                acl.principal().equals(question.principal().toString())
                    || acl.principal().equals("User:*"))
            .filter(acl -> hosts(acl.host()).contains(question.client().getHostAddress()))
            .toList();
    if (ofClient.stream().anyMatch(acl -> denies(acl, question.operation()))) {
      return false;
    }
    return onResource.isEmpty()
        || ofClient.stream().anyMatch(acl -> allows(acl, question.operation()));
  }

  private static Set<String> hosts(String pattern) {
    return switch (pattern) {
      case "*" -> Set.of("10.0.0.1", "10.0.0.2", "10.0.0.9", "2001:db8:0:0:0:0:0:1");
      case "10.0.0.0/30" -> Set.of("10.0.0.1", "10.0.0.2");
      case "10.0.0.2/32" -> Set.of("10.0.0.2");
      case "2001:db8::/32", "2001:DB8::1" -> Set.of("2001:db8:0:0:0:0:0:1");
      default -> Set.of(pattern);
    };
  }

  private static boolean denies(AclRecord acl, AclOperation operation) {
    return acl.permission() == AclPermissionType.DENY.code()
        && (acl.operation() == AclOperation.ALL.code() || acl.operation() == operation.code());
  }

  private static boolean allows(AclRecord acl, AclOperation operation) {
    Stream<AclOperation> sufficient =
        switch (operation) {
          case DESCRIBE ->
              Stream.of(
                  AclOperation.DESCRIBE,
                  AclOperation.READ,
                  AclOperation.WRITE,
                  AclOperation.DELETE,
                  AclOperation.ALTER);
          case DESCRIBE_CONFIGS ->
              Stream.of(AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS);
          default -> Stream.of(operation);
        };
    return acl.permission() == AclPermissionType.ALLOW.code()
        && Stream.concat(Stream.of(AclOperation.ALL), sufficient)
            .anyMatch(one -> one.code() == acl.operation());
  }

  private AclsImage image() {
    ClusterImage image = ClusterImage.EMPTY;
    for (AclRecord acl : acls) {
      image = image.apply(new AclCreated(acl));
    }
    AclRecord gone = new AclRecord(2, 3, "a", "User:ann", "gone", 2, 3);
    return AclsImage.of(image.apply(new AclCreated(gone)).apply(new AclDeleted(gone)));
  }

  @ParameterizedTest
  @CsvSource({
    "User:ann, ALLOW, true, the ACL 'allow User:ann to",
    "User:bob, ALLOW, false, no ACL allows it",
    "User:*, DENY, false, the ACL 'deny User:* to",
  })
  void explainsTheDecision(
      String principal, AclPermissionType permission, boolean allowed, String rule) {
    acls.add(
        new AclRecord(2, 4, "ab", principal, "*", AclOperation.READ.code(), permission.code()));

    AccessDecision decision =
        AclSearchCore.decide(
            image(),
            new AccessQuestion(
                new KafkaPrincipal("User", "ann"),
                InetAddress.getLoopbackAddress(),
                AclOperation.READ,
                ResourceType.TOPIC,
                "abc"),
            AclSearchCore.OPEN);

    assertThat(decision.allowed()).isEqualTo(allowed);
    assertThat(decision.rule()).startsWith(rule);
  }

  @Test
  void aResourceWithoutAclsIsDecidedByTheSetting() {
    AccessQuestion question =
        new AccessQuestion(
            new KafkaPrincipal("User", "ann"),
            InetAddress.getLoopbackAddress(),
            AclOperation.READ,
            ResourceType.TOPIC,
            "t");

    assertThat(AclSearchCore.decide(image(), question, AclSearchCore.OPEN).allowed()).isTrue();
    assertThat(AclSearchCore.decide(image(), question, AclSearchCore.CLOSED).allowed()).isFalse();
  }
}
