package dev.ritsem.broker.metadata.publishing;

import akka.actor.typed.ActorRef;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.controller.ControllerMessage;

/**
 * A broker's request for events after its image, like a fetch of the metadata log in Kafka. Without
 * new events it waits at the controller; a later request of the same broker replaces it.
 *
 * @param number increases with each request of the broker's process; returned in the response
 * @param version of the broker's image; 0 for none
 * @param transfer the target version of a transfer that is partly received, or 0 to start one
 * @param offset the number of received bytes of the transfer
 */
public record ImageFetchRequest(
    BrokerId broker,
    long number,
    long version,
    long transfer,
    int offset,
    ActorRef<ImageTransferPart> replyTo)
    implements ControllerMessage {}
