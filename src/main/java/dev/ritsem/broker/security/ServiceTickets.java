package dev.ritsem.broker.security;

import static dev.ritsem.wire.transport.Der.element;

import dev.ritsem.wire.transport.Der;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.apache.kafka.common.security.kerberos.KerberosName;

/**
 * Puts the node's own name into the Kerberos tickets of clients.
 *
 * <p>A ticket's realm and service name are not encrypted, and the JDK reads the ticket with the
 * node's keys whatever they say. But it makes them part of a key of its replay cache, and never
 * removes a key. With one name for all tickets, a client has one key, and aliases still work.
 */
final class ServiceTickets {
  private static final int INTEGER = 0x02;
  private static final int OCTET_STRING = 0x04;
  private static final int OBJECT_ID = 0x06;
  private static final int STRING = 0x1b;
  private static final int SEQUENCE = 0x30;
  private static final int GSS_TOKEN = 0x60;
  private static final int TICKET = 0x61;
  private static final int AP_REQ = 0x6e;
  private static final int FIELD = 0xa0;

  /** The ID of the first token is 01 00, which reads like an empty element. */
  private static final int TOKEN_ID = 0x01;

  private static final byte PRINCIPAL_NAME_TYPE = 1;

  private ServiceTickets() {}

  /**
   * A client's first token (RFC 4121, section 4.1), with a ticket that names this service.
   *
   * @throws IllegalArgumentException if it is no such token
   */
  static byte[] addressedTo(KerberosName service, byte[] token) {
    ByteBuffer in = read(ByteBuffer.wrap(token), GSS_TOKEN);
    return element(
        GSS_TOKEN,
        copy(in, OBJECT_ID),
        copy(in, TOKEN_ID),
        sequence(in, AP_REQ, fields -> request(service, fields)));
  }

  /**
   * The encrypted authenticator in a first token. It is the only part that cannot be changed in a
   * replay.
   *
   * @throws IllegalArgumentException if it is no such token
   */
  static byte[] authenticator(byte[] token) {
    ByteBuffer in = read(ByteBuffer.wrap(token), GSS_TOKEN);
    read(in, OBJECT_ID);
    read(in, TOKEN_ID);
    ByteBuffer request = read(read(in, AP_REQ), SEQUENCE);
    for (int field = 0; field < 4; field++) {
      read(request, FIELD + field);
    }
    // Its fields: the encryption type, an optional key version, and the ciphertext.
    ByteBuffer encrypted = read(read(request, FIELD + 4), SEQUENCE);
    read(encrypted, FIELD);
    if (isNext(encrypted, FIELD + 1)) {
      read(encrypted, FIELD + 1);
    }
    return copy(read(encrypted, FIELD + 2), OCTET_STRING);
  }

  /** The fields of an AP-REQ: version, type, options, ticket and authenticator. */
  private static byte[][] request(KerberosName service, ByteBuffer in) {
    return new byte[][] {
      copy(in, FIELD),
      copy(in, FIELD + 1),
      copy(in, FIELD + 2),
      element(FIELD + 3, sequence(read(in, FIELD + 3), TICKET, fields -> ticket(service, fields))),
      copy(in, FIELD + 4)
    };
  }

  /** The fields of a ticket: version, realm, service name and the encrypted part. */
  private static byte[][] ticket(KerberosName service, ByteBuffer in) {
    byte[] version = copy(in, FIELD);
    read(in, FIELD + 1);
    read(in, FIELD + 2);
    byte[] host = service.hostName() == null ? new byte[0] : string(service.hostName());
    byte[] name =
        element(
            SEQUENCE,
            element(FIELD, element(INTEGER, new byte[] {PRINCIPAL_NAME_TYPE})),
            element(FIELD + 1, element(SEQUENCE, string(service.serviceName()), host)));
    return new byte[][] {
      version,
      element(FIELD + 1, string(service.realm())),
      element(FIELD + 2, name),
      copy(in, FIELD + 3)
    };
  }

  private static byte[] sequence(ByteBuffer in, int tag, Function<ByteBuffer, byte[][]> fields) {
    return element(tag, element(SEQUENCE, fields.apply(read(read(in, tag), SEQUENCE))));
  }

  private static byte[] string(String text) {
    return element(STRING, text.getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] copy(ByteBuffer in, int tag) {
    ByteBuffer content = read(in, tag);
    byte[] bytes = new byte[content.remaining()];
    content.get(bytes);
    return element(tag, bytes);
  }

  private static boolean isNext(ByteBuffer in, int tag) {
    return in.hasRemaining() && in.get(in.position()) == (byte) tag;
  }

  /** Passes over the next DER element and returns its content. */
  private static ByteBuffer read(ByteBuffer in, int tag) {
    ByteBuffer content = in.hasRemaining() && in.get() == (byte) tag ? Der.content(in) : null;
    if (content == null) {
      throw new IllegalArgumentException("the message is no Kerberos token with a ticket");
    }
    return content;
  }
}
