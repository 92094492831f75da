package dev.ritsem.broker.metadata;

import akka.serialization.SerializerWithStringManifest;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.io.IOException;
import java.io.NotSerializableException;

/**
 * The Akka Persistence serializer of the controller's events and snapshots, which are in {@link
 * dev.ritsem.broker.metadata.image.ImageFormat}.
 */
public final class MetadataSerializer extends SerializerWithStringManifest {
  /** Part of the stored format: never changes. */
  private static final int IDENTIFIER = 8201;

  /** The configuration that registers this serializer with an actor system. */
  public static Config config() {
    return ConfigFactory.parseString(
        """
        akka.actor {
          serializers.ritsem-metadata = "%s"
          serialization-bindings {
            "%s" = ritsem-metadata
            "%s" = ritsem-metadata
          }
        }
        """
            .formatted(
                MetadataSerializer.class.getName(),
                MetadataEvent.class.getName(),
                ClusterImage.class.getName()));
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object object) {
    return MetadataSubjects.FORMAT.manifest(object);
  }

  @Override
  public byte[] toBinary(Object object) {
    return MetadataSubjects.FORMAT.write(object);
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    try {
      return MetadataSubjects.FORMAT.read(bytes, manifest);
    } catch (IOException e) {
      NotSerializableException fault = new NotSerializableException(e.getMessage());
      fault.initCause(e);
      throw fault;
    }
  }
}
