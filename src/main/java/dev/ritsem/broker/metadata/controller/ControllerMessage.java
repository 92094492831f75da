package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.ControlMessage;

/**
 * A message to the actor that runs the controller: controller commands, image fetches and messages
 * of broker sessions.
 */
public interface ControllerMessage extends ControlMessage {}
