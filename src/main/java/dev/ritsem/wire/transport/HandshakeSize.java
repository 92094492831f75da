package dev.ritsem.wire.transport;

import java.nio.ByteBuffer;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Estimates the heap that a client's side of a TLS handshake takes beyond that of an ordinary one.
 * The JDK makes an object of each entry of a list in the hello, and several of each name in a
 * certificate, so 30 KB can become 1.7 MB.
 */
public final class HandshakeSize {
  private static final int ORDINARY_BYTES = 1_024;

  /** A hello and a chain of certificates, at the JDK's limit for a message. */
  private static final int RECEIVED_BYTES_MAX = 2 * 32_768;

  /** The heap that one received byte can become. */
  private static final int EXPANSION = 36;

  /** A certificate full of short URIs takes 57. Honest handshakes rarely get beyond these bytes. */
  private static final int LARGE_BYTES = 8_192;

  private static final int FURTHER_EXPANSION = 28;

  /** Those of two certificates. */
  private static final int ORDINARY_ELEMENTS = 250;

  private static final int ELEMENT_BYTES = 100;

  /** The JDK keeps a text for each part of a URI. */
  private static final int ELEMENTS_OF_URI = 4;

  // DER (X.690, section 8.1).
  private static final int HEADER_BYTES = 2;
  private static final int CONSTRUCTED = 0x20;
  private static final int OCTET_STRING = 0x04;
  private static final byte URI_NAME = (byte) 0x86;
  private static final int HIGH_TAG_NUMBER = 0x1f;

  private HandshakeSize() {}

  /** During the handshake, nothing is known about the bytes that the client has sent. */
  public static long unfinished(long receivedBytes) {
    long bytes = Math.min(receivedBytes, RECEIVED_BYTES_MAX);
    return EXPANSION * Math.max(0, bytes - ORDINARY_BYTES)
        + FURTHER_EXPANSION * Math.max(0, bytes - LARGE_BYTES);
  }

  /**
   * The session keeps parts of the hello, and all certificates: a client may send any others behind
   * the one that is checked.
   */
  public static long finished(long receivedBytes, SSLSession session) {
    long elements = 0;
    try {
      for (Certificate certificate : session.getPeerCertificates()) {
        elements += elementsOf(certificate.getEncoded());
      }
    } catch (SSLPeerUnverifiedException | CertificateEncodingException e) {
      // It has sent none: those that were received have an encoding.
    }
    return Math.min(receivedBytes, RECEIVED_BYTES_MAX)
        + ELEMENT_BYTES * Math.max(0, elements - ORDINARY_ELEMENTS);
  }

  /** Counts those in extensions too. Bytes that are not plain DER count as the smallest ones. */
  static int elementsOf(byte[] encoded) {
    int elements = 0;
    Queue<ByteBuffer> lists = new ArrayDeque<>(List.of(ByteBuffer.wrap(encoded)));
    while (!lists.isEmpty()) {
      ByteBuffer list = lists.remove();
      while (list.remaining() >= HEADER_BYTES) {
        int tag = list.get();
        ByteBuffer content = (tag & HIGH_TAG_NUMBER) == HIGH_TAG_NUMBER ? null : Der.content(list);
        elements += tag == URI_NAME ? ELEMENTS_OF_URI : 1;
        if (content == null) {
          elements += list.remaining() / HEADER_BYTES;
          break;
        }
        if ((tag & CONSTRUCTED) != 0 || tag == OCTET_STRING) {
          lists.add(content);
        }
      }
    }
    return elements;
  }
}
