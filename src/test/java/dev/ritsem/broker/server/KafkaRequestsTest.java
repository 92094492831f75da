package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.testing.CollidingRequests;
import dev.ritsem.wire.protocol.MalformedRequestException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class KafkaRequestsTest {
  @Test
  void aRejectionDoesNotQuoteAllAcls() {
    String name = "n".repeat(1_000);
    for (ApiMessage request :
        List.of(
            new CreateAclsRequestData()
                .setCreations(Collections.nCopies(100, new AclCreation().setResourceName(name))),
            new DeleteAclsRequestData()
                .setFilters(
                    Collections.nCopies(
                        100, new DeleteAclsFilter().setResourceNameFilter(name))))) {
      ApiKeys api = ApiKeys.forId(request.apiKey());
      RequestContext context =
          new RequestContext(new ClosableConnection(), api, api.latestVersion(), 0, null, false);

      Throwable rejection = catchThrowable(() -> KafkaRequests.parse(context, request));

      assertThat(rejection).isInstanceOf(InvalidRequestException.class);
      assertThat(rejection).message().hasSizeLessThan(300);
      assertThat(rejection).cause().cause().message().hasSizeLessThan(2_000);
    }
  }

  static Stream<CollidingRequests.Array> arrays() {
    return Stream.of(ApiKeys.values())
        .filter(ApiKeys::hasValidVersion)
        .flatMap(CollidingRequests::arraysOf);
  }

  /** In a hash table, so many elements would take from some seconds to an hour. */
  @ParameterizedTest
  @MethodSource("arrays")
  @Tag("pre-merge")
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aRefusalIsQuickWhateverTheHashesOfItsRequest(CollidingRequests.Array array) {
    ApiKeys api = array.api();
    ApiMessage request = array.requestWith(10_000);
    for (short version : List.of(api.oldestVersion(), api.latestVersion())) {
      long begun = SystemClock.INSTANCE.threadCpuNanos();

      Throwable failure = catchThrowable(() -> refuse(request, version));

      assertThat(failure == null || failure instanceof MalformedRequestException)
          .as("version %s: %s", version, failure)
          .isTrue();
      assertThat(Duration.ofNanos(SystemClock.INSTANCE.threadCpuNanos() - begun))
          .isLessThan(Duration.ofSeconds(1));
    }
  }

  @Test
  void anOrdinaryRequestGetsItsRefusal() {
    for (CollidingRequests.Array array : arrays().toList()) {
      ApiMessage response = refuse(array.requestWith(10), array.api().latestVersion());

      assertThat(response.apiKey()).isEqualTo(array.api().id);
    }
  }

  private static ApiMessage refuse(ApiMessage request, short version) {
    return KafkaRequests.refused(
        new RequestContext(
            new ClosableConnection(), ApiKeys.forId(request.apiKey()), version, 0, null, false),
        request,
        new WireException(ErrorCode.REQUEST_TIMED_OUT, "refused"));
  }

  @Test
  void noRequestIsCopied() {
    for (ApiKeys api : ApiKeys.values()) {
      if (api.hasValidVersion()) {
        short version = api.latestVersion();
        ApiMessage request = api.messageType.newRequest();
        if (request instanceof DescribeAclsRequestData acls) {
          acls.setResourceTypeFilter((byte) 1).setOperation((byte) 1).setPermissionType((byte) 1);
        }

        AbstractRequest parsed =
            KafkaRequests.parse(
                new RequestContext(new ClosableConnection(), api, version, 0, null, false),
                request);

        assertThat(parsed.data()).as(api.name).isSameAs(request);
        assertThat(parsed.version()).as(api.name).isEqualTo(version);
      }
    }
  }
}
