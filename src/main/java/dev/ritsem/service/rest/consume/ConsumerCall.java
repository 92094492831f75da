package dev.ritsem.service.rest.consume;

import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.wire.calls.RitsemCall;
import org.apache.kafka.common.acl.AclOperation;

/**
 * A client's request to an HTTP consumer, as the node that has the consumer gets it.
 *
 * @param instance the consumer's name
 * @param accepted the client's Accept header
 * @param bytesMax the size of response that the client wants
 */
public record ConsumerCall(
    ConsumerOperation operation,
    String group,
    String instance,
    String accepted,
    long bytesMax,
    String body) {
  /** A body of a megabyte in which every character is escaped. */
  private static final int BYTES_MAX = 6_100_000;

  /** Only nodes may send it, because quotas are charged where the HTTP request arrives. */
  public static final RitsemCall<ConsumerCall, Reply> CALL =
      new RitsemCall<>(
          "HttpConsumer",
          0,
          AclOperation.CLUSTER_ACTION,
          ConsumerCall.class,
          Reply.class,
          BYTES_MAX);

  /** The HTTP response. Errors are responses, too. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Reply(int status, byte[] body) {
    private static final int NO_CONTENT = 204;

    static Reply noContent() {
      return new Reply(NO_CONTENT, new byte[0]);
    }

    static Reply of(HttpReply.Document document) {
      byte[] body = new byte[document.body().remaining()];
      document.body().duplicate().get(body);
      return new Reply(document.status(), body);
    }

    static Reply of(Throwable failure) {
      return of(HttpException.logged(failure).document());
    }
  }
}
