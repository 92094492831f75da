package dev.ritsem.broker.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.Allocations;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** ACLs from their creation to the decisions that follow from them. */
class AclAuthorizerTest {
  private static final SomeRequest ANN = new SomeRequest("ann");

  private final CoreController controller =
      new CoreController(ControllerSettings.of(Settings.defaults()), Settings.defaults());
  private final AclAuthorizer authorizer =
      new AclAuthorizer(
          Set.of("User:admin"), false, controller.publisher(), controller, new ManualClock(0));

  private static AclBinding acl(
      String principal, AclOperation operation, PatternType pattern, String topic, String host) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, pattern),
        new AccessControlEntry(principal, host, operation, AclPermissionType.ALLOW));
  }

  private static AclBinding mayRead(String topic) {
    return acl("User:ann", AclOperation.READ, PatternType.LITERAL, topic, "*");
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private boolean allows(SomeRequest client, AclOperation operation, String topic) {
    return new RequestAccess(client, authorizer).allows(operation, ResourceType.TOPIC, topic);
  }

  private AclCreateResult create(AclBinding acl) {
    return done(authorizer.createAcls(ANN, List.of(acl)).get(0));
  }

  /** Otherwise they could pass the earlier requests of their connection at the controller. */
  @Test
  void changesWaitInTheTurnsOfTheirUsersAccount() {
    List<String> accounts = new ArrayList<>();
    Controller noting =
        new Controller() {
          @Override
          public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
            return controller.ask(request, timeout);
          }

          @Override
          public Controller onBehalfOf(String client, String account) {
            accounts.add(account);
            return this;
          }
        };
    AclAuthorizer changing =
        new AclAuthorizer(Set.of(), false, controller.publisher(), noting, new ManualClock(0));

    done(changing.createAcls(ANN, List.of(mayRead("a"))).get(0));
    done(changing.deleteAcls(ANN, List.of(AclBindingFilter.ANY)).get(0));

    assertThat(accounts).containsExactly("User:ann", "User:ann");
  }

  @Test
  void theWordsForAnAclAreMadeOnceForAllNames() {
    create(acl("User:ann", AclOperation.READ, PatternType.PREFIXED, "a", "*"));

    assertThat(authorizer.explain(reading("a1")).rule())
        .isSameAs(authorizer.explain(reading("a2")).rule());
  }

  @Test
  void severalOperationsOnOneNameTakeOneSearch() {
    create(mayRead("a"));
    create(mayRead("b"));
    int[] uses = {0};
    KafkaPrincipal counted =
        new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "ann") {
          @Override
          public String getName() {
            uses[0]++;
            return super.getName();
          }
        };
    RequestAccess access =
        new RequestAccess(new SomeRequest(counted, ANN.clientAddress()), authorizer);
    assertThat(access.allowsQuietly(AclOperation.READ, ResourceType.TOPIC, "a")).isTrue();
    int ofOneSearch = uses[0];

    List<AclOperation> all = List.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE);
    assertThat(access.allowed(all, ResourceType.TOPIC, "b"))
        .containsExactly(AclOperation.READ, AclOperation.DESCRIBE);
    assertThat(access.allowsQuietly(AclOperation.CREATE, ResourceType.TOPIC, "b")).isFalse();
    assertThat(uses[0]).isEqualTo(2 * ofOneSearch);
  }

  /** Kafka's library parses both the range and the address for each comparison. */
  @Test
  void theRangesOfAPatternAreComparedOnceForAllNames() throws Exception {
    create(acl("User:*", AclOperation.READ, PatternType.LITERAL, "*", "127.0.0.0/8"));
    long withOneRange = Allocations.bytesOf(() -> allowedOf("a", 1_000));
    for (int i = 0; i < 50; i++) {
      create(acl("User:*", AclOperation.READ, PatternType.LITERAL, "*", "10." + i + ".0.0/16"));
    }

    assertThat(Allocations.bytesOf(() -> allowedOf("b", 1_000))).isLessThan(2 * withOneRange);
    assertThat(allowedOf("c", 10)).isEqualTo(10);
    SomeRequest elsewhere = new SomeRequest(ANN.principal(), InetAddress.getByName("10.50.0.1"));
    assertThat(allows(elsewhere, AclOperation.READ, "c0")).isFalse();
  }

  private long allowedOf(String prefix, int names) {
    return IntStream.range(0, names)
        .filter(i -> allows(ANN, AclOperation.READ, prefix + i))
        .count();
  }

  @Test
  @Tag("pre-merge")
  void aCachedSearchKeepsNeitherAllOfItsAclsNorALongPrincipal() {
    for (int length = 1; length <= 200; length++) {
      for (AclOperation operation : List.of(AclOperation.READ, AclOperation.WRITE)) {
        create(acl("User:*", operation, PatternType.PREFIXED, "a".repeat(length), "*"));
      }
    }
    allowedOf("a".repeat(200), 1);
    long before = RetainedHeap.of(authorizer);

    for (int i = 0; i < 1_000; i++) {
      allows(
          new SomeRequest(i % 2 == 0 ? "ann" : "x".repeat(10_000) + i),
          AclOperation.READ,
          "a".repeat(200) + i);
    }

    assertThat(RetainedHeap.of(authorizer) - before).isLessThan(500 * 1_000);
  }

  private static AccessQuestion reading(String topic) {
    return new AccessQuestion(
        ANN.principal(), ANN.clientAddress(), AclOperation.READ, ResourceType.TOPIC, topic);
  }

  @Test
  void aDecisionChangesWithTheAcls() {
    RequestAccess access = new RequestAccess(ANN, authorizer);
    assertThat(allows(ANN, AclOperation.READ, "t")).isFalse();
    assertThat(access.allowsOnAny(AclOperation.READ, ResourceType.TOPIC)).isFalse();

    assertThat(create(mayRead("t"))).isSameAs(AclCreateResult.SUCCESS);
    assertThat(create(mayRead("t"))).isSameAs(AclCreateResult.SUCCESS);

    assertThat(authorizer.aclCount()).isEqualTo(1);
    assertThat(allows(ANN, AclOperation.READ, "t")).isTrue();
    assertThat(allows(new SomeRequest("bob"), AclOperation.READ, "t")).isFalse();
    assertThat(access.allowsOnAny(AclOperation.READ, ResourceType.TOPIC)).isTrue();
    assertThat(access.allowsOnAny(AclOperation.WRITE, ResourceType.TOPIC)).isFalse();

    AclDeleteResult deleted =
        done(authorizer.deleteAcls(ANN, List.of(mayRead("t").toFilter())).get(0));

    assertThat(deleted.aclBindingDeleteResults())
        .extracting(AclDeleteResult.AclBindingDeleteResult::aclBinding)
        .containsExactly(mayRead("t"));
    assertThat(allows(ANN, AclOperation.READ, "t")).isFalse();
  }

  @Test
  void aSuperUserNeedsNoAcls() {
    assertThat(allows(new SomeRequest("admin"), AclOperation.ALTER, "t")).isTrue();
  }

  @Test
  void theMatchingAclsOfANameAreFound() {
    AclBinding prefixed = acl("User:ann", AclOperation.READ, PatternType.PREFIXED, "or", "*");
    List.of(mayRead("orders"), mayRead("*"), mayRead("other"), prefixed).forEach(this::create);

    assertThat(
            authorizer.acls(
                new AclBindingFilter(
                    new ResourcePatternFilter(ResourceType.TOPIC, "orders", PatternType.MATCH),
                    AccessControlEntryFilter.ANY)))
        .containsExactlyInAnyOrder(mayRead("orders"), mayRead("*"), prefixed);
  }

  @ParameterizedTest
  @CsvSource({
    "User:ann, UNKNOWN, LITERAL, t, *, Invalid operation UNKNOWN",
    "User:ann, READ, UNKNOWN, t, *, Invalid patternType UNKNOWN",
    "User:ann, READ, LITERAL, '', *, Resource name should not be empty",
    "ann, READ, LITERAL, t, *, Could not parse principal from `ann`",
    "User:ann, READ, LITERAL, t, 10.0.0.0/99, Invalid address range 10.0.0.0/99",
  })
  void anInvalidAclIsRefused(
      String principal,
      AclOperation operation,
      PatternType pattern,
      String topic,
      String host,
      String message) {
    assertThat(create(acl(principal, operation, pattern, topic, host)).exception())
        .get()
        .extracting(Throwable::getMessage)
        .asString()
        .startsWith(message);
    assertThat(authorizer.aclCount()).isZero();
  }

  @Test
  void theAuditLogHasOneLinePerDecision() {
    List<ILoggingEvent> lines =
        logged(() -> {
          allows(ANN, AclOperation.WRITE, "t\n\"x");
          new RequestAccess(ANN, authorizer)
              .allowsQuietly(AclOperation.WRITE, ResourceType.TOPIC, "omitted");
        });

    assertThat(lines)
        .singleElement()
        .extracting(ILoggingEvent::getFormattedMessage)
        .isEqualTo(
            "access=denied principal=User:ann operation=WRITE resourceType=TOPIC"
                + " resource=\"t\\u000a\\\"x\" request=Metadata client=127.0.0.1 clientId=client"
                + " listener=CLIENTS rule=\"no ACL allows it\"");
  }

  @Test
  void manyDenialsWithLongNamesMakeAFewShortLines() {
    List<ILoggingEvent> lines =
        logged(() ->
            IntStream.range(0, 100)
                .forEach(i -> allows(ANN, AclOperation.WRITE, i + "x".repeat(30_000))));

    assertThat(lines).hasSize(10).allMatch(line -> line.getFormattedMessage().length() < 1_000);
  }

  @Test
  void withoutALoginTheDenialsOfOneAddressDoNotHideThoseOfAnother() {
    List<ILoggingEvent> lines =
        logged(() -> {
          IntStream.range(0, 100).forEach(i -> denyAnonymous("10.0.0.1"));
          denyAnonymous("10.0.0.2");
        });

    assertThat(lines).hasSize(11);
    assertThat(lines.get(10).getFormattedMessage()).contains("client=10.0.0.2");
  }

  @Test
  void manyAddressesWithoutALoginCannotFloodTheAuditLog() {
    List<ILoggingEvent> lines =
        logged(() ->
            IntStream.range(0, 20_000)
                .forEach(i -> denyAnonymous("10.0." + (i / 256) + "." + (i % 256))));

    assertThat(lines).hasSizeLessThanOrEqualTo(160);
  }

  private void denyAnonymous(String address) {
    assertThat(allows(SomeRequest.anonymous(address), AclOperation.WRITE, "t")).isFalse();
  }

  private static List<ILoggingEvent> logged(Runnable decisions) {
    Logger logger = (Logger) LoggerFactory.getLogger("kafka.authorizer.logger");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(lines);
    try {
      decisions.run();
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(null);
    }
    return lines.list;
  }
}
