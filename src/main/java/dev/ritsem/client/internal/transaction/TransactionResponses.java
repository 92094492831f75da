package dev.ritsem.client.internal.transaction;

import dev.ritsem.base.ErrorCode;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Reads the error out of responses; of several partitions the worst one counts. */
final class TransactionResponses {
  private TransactionResponses() {}

  /** The error of a response to one of the transaction's requests. */
  static ErrorCode error(ApiMessage response) {
    if (response instanceof AddPartitionsToTxnResponseData added) {
      return worst(added);
    } else if (response instanceof TxnOffsetCommitResponseData committed) {
      return worst(committed);
    } else if (response instanceof ApiVersionsResponseData versions) {
      return ErrorCode.of(versions.errorCode());
    } else if (response instanceof InitProducerIdResponseData given) {
      return ErrorCode.of(given.errorCode());
    } else if (response instanceof AddOffsetsToTxnResponseData added) {
      return ErrorCode.of(added.errorCode());
    } else if (response instanceof EndTxnResponseData ended) {
      return ErrorCode.of(ended.errorCode());
    }
    throw new IllegalArgumentException("not a response to a transactional request: " + response);
  }

  private static ErrorCode worst(AddPartitionsToTxnResponseData response) {
    return worst(
        response.resultsByTopicV3AndBelow().stream()
            .flatMap(topic -> topic.resultsByPartition().stream())
            .map(partition -> ErrorCode.of(partition.partitionErrorCode()))
            // The others were not even tried because of one among them.
            .filter(error -> error != ErrorCode.OPERATION_NOT_ATTEMPTED));
  }

  private static ErrorCode worst(TxnOffsetCommitResponseData response) {
    return worst(
        response.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .map(partition -> ErrorCode.of(partition.errorCode())));
  }

  private static ErrorCode worst(Stream<ErrorCode> errors) {
    return errors.reduce(
        ErrorCode.NONE,
        (worst, next) ->
            TransactionVerdict.of(next).compareTo(TransactionVerdict.of(worst)) > 0 ? next : worst);
  }
}
