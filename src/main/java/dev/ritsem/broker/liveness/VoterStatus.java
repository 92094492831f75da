package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;

/**
 * The state of a voter's metadata, for the broker that sent a heartbeat.
 *
 * @param controllerEpoch the newest epoch of a controller
 * @param imageVersion the version of the metadata
 * @param fenced whether the broker is fenced, unknown, or registered as another incarnation
 */
public record VoterStatus(BrokerId voter, int controllerEpoch, long imageVersion, boolean fenced) {
  static VoterStatus of(BrokerId voter, ClusterImage image, BrokerId broker, long brokerEpoch) {
    BrokerRegistration known = BrokersImage.of(image).find(broker);
    boolean active =
        known != null && known.epoch() == brokerEpoch && !known.fenced() && !known.isDemoted();
    return new VoterStatus(voter, image.controllerEpoch(), image.version(), !active);
  }
}
