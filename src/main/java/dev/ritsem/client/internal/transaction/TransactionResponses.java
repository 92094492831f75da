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
    return switch (response) {
      case AddPartitionsToTxnResponseData added -> worst(added);
      case TxnOffsetCommitResponseData committed -> worst(committed);
      case ApiVersionsResponseData versions -> ErrorCode.of(versions.errorCode());
      case InitProducerIdResponseData given -> ErrorCode.of(given.errorCode());
      case AddOffsetsToTxnResponseData added -> ErrorCode.of(added.errorCode());
      case EndTxnResponseData ended -> ErrorCode.of(ended.errorCode());
      default ->
          throw new IllegalArgumentException(
              "not a response to a transactional request: " + response);
    };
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
