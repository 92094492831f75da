package dev.ritsem.wire.routing;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.CompletionCause;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.internals.AdminApiHandler;
import org.apache.kafka.clients.admin.internals.AdminApiHandler.ApiResult;
import org.apache.kafka.clients.admin.internals.AdminApiHandler.RequestAndKeys;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * One operation of Kafka's admin client at one broker. The operation makes the requests and reads
 * the responses.
 *
 * @param <K> what the operation is about
 */
record OperationAtBroker<K, V>(
    BrokerClient brokers, BrokerId broker, AdminApiHandler<K, V> operation) {
  /** The stage does not fail: the responses have the reasons. */
  CompletionStage<Responses<K, V>> run(Collection<K> keys) {
    List<CompletionStage<Responses<K, V>>> parts = new ArrayList<>();
    requests(keys).forEach(request -> parts.add(send(request)));
    return Responses.merged(parts);
  }

  private Collection<RequestAndKeys<K>> requests(Collection<K> keys) {
    return operation.buildRequest(broker.value(), new HashSet<>(keys));
  }

  private CompletionStage<Responses<K, V>> send(RequestAndKeys<K> request) {
    ApiKeys api = request.request.apiKey();
    short version = request.request.latestAllowedVersion();
    return brokers
        .send(broker, api, request.request.build().data(), version)
        .thenApply(response ->
            operation.handleResponse(
                brokers.node(broker), request.keys, wrapped(api, response, version)))
        .exceptionally(failure -> failed(request.keys, CompletionCause.of(failure)))
        .thenCompose(result -> withRest(request, result));
  }

  /**
   * Kafka's general way is through bytes, which makes two copies, and is slow if keys collide: not
   * for large responses.
   */
  private static AbstractResponse wrapped(ApiKeys api, ApiMessage response, short version) {
    return switch (api) {
      case CONSUMER_GROUP_DESCRIBE ->
          new ConsumerGroupDescribeResponse((ConsumerGroupDescribeResponseData) response);
      case DESCRIBE_GROUPS -> new DescribeGroupsResponse((DescribeGroupsResponseData) response);
      case DESCRIBE_PRODUCERS ->
          new DescribeProducersResponse((DescribeProducersResponseData) response);
      case DESCRIBE_TRANSACTIONS ->
          new DescribeTransactionsResponse((DescribeTransactionsResponseData) response);
      case LIST_TRANSACTIONS ->
          new ListTransactionsResponse((ListTransactionsResponseData) response);
      case OFFSET_FETCH -> new OffsetFetchResponse((OffsetFetchResponseData) response, version);
      default ->
          AbstractResponse.parseResponse(
              api, MessageUtil.toByteBufferAccessor(response, version), version);
    };
  }

  private ApiResult<K, V> failed(Set<K> keys, Throwable cause) {
    return new ApiResult<>(
        Map.of(),
        cause instanceof UnsupportedVersionException unsupported
            ? operation.handleUnsupportedVersionException(broker.value(), unsupported, keys)
            : Responses.<K, V>failed(keys, cause).failures(),
        List.of());
  }

  /**
   * Asks again as long as the rest shrinks: a response may have had no room for it. For keys that
   * one API does not know, some operations go on with another one.
   */
  private CompletionStage<Responses<K, V>> withRest(
      RequestAndKeys<K> request, ApiResult<K, V> result) {
    Responses<K, V> known = new Responses<>(result.completedKeys, result.failedKeys);
    Set<K> rest = new HashSet<>(request.keys);
    rest.removeAll(known.values().keySet());
    rest.removeAll(known.failures().keySet());
    List<CompletionStage<Responses<K, V>>> parts = new ArrayList<>();
    parts.add(CompletableFuture.completedFuture(known));
    for (RequestAndKeys<K> next : rest.isEmpty() ? List.<RequestAndKeys<K>>of() : requests(rest)) {
      parts.add(
          next.request.apiKey() == request.request.apiKey()
                  && next.keys.size() >= request.keys.size()
              ? CompletableFuture.completedFuture(Responses.failed(next.keys, notReady(next.keys)))
              : send(next));
    }
    return Responses.merged(parts);
  }

  private CoordinatorNotAvailableException notReady(Set<K> keys) {
    return new CoordinatorNotAvailableException(
        "Broker %s is not ready or no longer responsible for %s"
            .formatted(broker, keys.size() == 1 ? keys : keys.size() + " keys"));
  }
}
