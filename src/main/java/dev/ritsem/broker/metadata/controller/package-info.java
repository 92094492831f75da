/**
 * The controller, which makes all changes of the metadata. A pure core turns an image and a request
 * into events and a response, with the decisions of each subject ({@link
 * dev.ritsem.broker.metadata.controller.SubjectControl}); an event-sourced actor persists the
 * events, applies them to the image, publishes it and only then responds.
 *
 * <p>Does not depend on any subject. Other packages use only the {@link
 * dev.ritsem.broker.metadata.controller.Controller} interface. Start reading there.
 */
@NullMarked
package dev.ritsem.broker.metadata.controller;

import org.jspecify.annotations.NullMarked;
