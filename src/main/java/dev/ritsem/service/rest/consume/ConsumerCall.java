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

  private static final int ESCAPE_BYTES = 6;
  private static final int UTF8_BYTES_MAX = 3;

  /** Only nodes may send it, because quotas are charged where the HTTP request arrives. */
  public static final RitsemCall<ConsumerCall, ForwardedConsumerCalls.Ticket> CALL =
      new RitsemCall<>(
          "HttpConsumer",
          1,
          AclOperation.CLUSTER_ACTION,
          ConsumerCall.class,
          ForwardedConsumerCalls.Ticket.class,
          BYTES_MAX);

  /** The heap that the body takes while another node has the call: as text, and in the request. */
  public long bytesWhileForwarded() {
    return (long) Character.BYTES * body.length()
        + body.chars().mapToLong(ConsumerCall::bytesInJson).sum();
  }

  /** An upper bound for a character in a string of JSON, in UTF-8. */
  private static long bytesInJson(int character) {
    if (character < ' ') {
      return ESCAPE_BYTES;
    }
    if (character > Byte.MAX_VALUE) {
      return UTF8_BYTES_MAX;
    }
    return character == '"' || character == '\\' ? 2 : 1;
  }

  /** The HTTP response. Errors are responses, too. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Reply(int status, byte[] body) {
    private static final int OK = 200;
    private static final int NO_CONTENT = 204;

    /** A list without records: {@code []}. */
    private static final int EMPTY_BYTES = 2;

    /** For the reply to a read: whether it has succeeded without records. */
    public boolean isEmptyList() {
      return status == OK && body.length == EMPTY_BYTES;
    }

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
