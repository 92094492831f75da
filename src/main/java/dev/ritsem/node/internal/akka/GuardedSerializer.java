package dev.ritsem.node.internal.akka;

import akka.serialization.Serializer;
import akka.serialization.SerializerWithStringManifest;
import akka.serialization.Serializers;
import dev.ritsem.broker.akkainternal.RemoteMessages;
import java.io.IOException;
import java.io.NotSerializableException;

/**
 * One of Akka's serializers, behind a check of what it receives. Whatever is wrong with a message,
 * remoting logs it and drops it.
 */
final class GuardedSerializer extends SerializerWithStringManifest {
  /** Akka's own messages have three levels at most. */
  private static final int NESTING_MAX = 8;

  /** Serializers call each other for the messages within a message. */
  private static final ThreadLocal<int[]> NESTING = ThreadLocal.withInitial(() -> new int[1]);

  private final Serializer serializer;
  private final Check check;

  /** Refuses a message by throwing. */
  interface Check {
    Check ANY = (bytes, manifest) -> {};

    /** For a serializer that Akka uses within one node. */
    Check NONE =
        (bytes, manifest) -> {
          throw new IOException("nodes do not send it");
        };

    void run(byte[] bytes, String manifest) throws IOException;
  }

  GuardedSerializer(Serializer serializer, Check check) {
    this.serializer = serializer;
    this.check = check;
  }

  @Override
  public int identifier() {
    return serializer.identifier();
  }

  @Override
  public String manifest(Object message) {
    return Serializers.manifestFor(serializer, message);
  }

  @Override
  public byte[] toBinary(Object message) {
    return serializer.toBinary(message);
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    int[] nesting = NESTING.get();
    try {
      if (++nesting[0] > NESTING_MAX) {
        throw new IOException("it is nested too deeply");
      }
      check.run(bytes, manifest);
      Object message =
          serializer instanceof SerializerWithStringManifest named
              ? named.fromBinary(bytes, manifest)
              : serializer.fromBinary(bytes);
      RemoteMessages.finishParsing(message);
      return message;
    } catch (IOException | RuntimeException | StackOverflowError e) {
      // Akka's copy of Protocol Buffers follows nested groups without a limit (CVE-2024-7254).
      NotSerializableException refusal = new NotSerializableException("refused: " + e.getMessage());
      refusal.initCause(e);
      throw refusal;
    } finally {
      nesting[0]--;
    }
  }
}
