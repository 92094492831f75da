package dev.ritsem.broker.server.handler.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.broker.metadata.access.AclFilter;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclRequest.CreateAclRecords;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.security.access.AclAuthorizer;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.testing.CollidingNames;
import dev.ritsem.testing.ManualClock;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.AclDescription;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class DescribeAclsHandlerTest {
  private static final int TOPIC = 2;
  private static final int READ = 3;
  private static final int ALLOW = 3;

  private final CoreController controller = CoreController.ofBrokers(1);

  @Test
  void aclsAreGroupedByTheirPatterns() {
    create(
        List.of(
            new AclRecord(TOPIC, AclRecord.LITERAL, "t", "User:ada", "*", READ, ALLOW),
            new AclRecord(TOPIC, AclRecord.PREFIXED, "t", "User:ada", "*", READ, ALLOW),
            new AclRecord(TOPIC, AclRecord.LITERAL, "t", "User:bob", "::1", READ, ALLOW)));

    assertThat(describe())
        .extracting(
            one -> (int) one.resourceType(),
            one -> (int) one.patternType(),
            DescribeAclsResource::resourceName,
            DescribeAclsResource::acls)
        .containsExactlyInAnyOrder(
            tuple(
                TOPIC,
                AclRecord.LITERAL,
                "t",
                List.of(described("User:ada", "*"), described("User:bob", "::1"))),
            tuple(TOPIC, AclRecord.PREFIXED, "t", List.of(described("User:ada", "*"))));
  }

  /** In a hash table, they would take some minutes. */
  @Test
  @Timeout(60)
  @Tag("pre-merge")
  void manyResourcesWithEqualHashesAreDescribed() {
    int batches = 6;
    for (int batch = 0; batch < batches; batch++) {
      create(
          IntStream.range(batch * RequestLimits.EVENTS_MAX, (batch + 1) * RequestLimits.EVENTS_MAX)
              .mapToObj(i -> CollidingNames.of(i, 32))
              .map(name -> new AclRecord(TOPIC, AclRecord.LITERAL, name, "U:u", "*", READ, ALLOW))
              .toList());
    }

    assertThat(describe()).hasSize(batches * RequestLimits.EVENTS_MAX);
  }

  private void create(List<AclRecord> acls) {
    assertThat(controller.ask(new CreateAclRecords(acls))).isCompletedWithValue(acls.size());
  }

  private static AclDescription described(String principal, String host) {
    return new AclDescription()
        .setPrincipal(principal)
        .setHost(host)
        .setOperation((byte) READ)
        .setPermissionType((byte) ALLOW);
  }

  private List<DescribeAclsResource> describe() {
    byte any = AclFilter.ANY;
    AclAuthorizer authorizer =
        new AclAuthorizer(Set.of(), false, controller.publisher(), controller, new ManualClock(0));
    DescribeAclsRequestData request =
        new DescribeAclsRequestData()
            .setResourceTypeFilter(any)
            .setPatternTypeFilter(any)
            .setResourceNameFilter(null)
            .setPrincipalFilter(null)
            .setHostFilter(null)
            .setOperation(any)
            .setPermissionType(any);
    return ((DescribeAclsResponseData)
            HandlerCalls.respond(
                new DescribeAclsHandler(authorizer),
                3,
                request,
                new HandlerCalls.SomeConnection("PLAINTEXT", null)))
        .resources();
  }
}
